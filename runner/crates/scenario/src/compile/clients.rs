//! Compiles the `clients` and `script` sections.

use std::ops::Range;

use sim_core::client::{Expected, Scripted};
use sim_core::engine::{ResultId, TaskId, ValueStore};
use sim_core::id::{ClientId, NodeId};
use sim_core::time::{Duration, Time};
use sim_core::units::Rate;
use sim_core::world::{ClientSettings, Pace};

use super::diagnostics::{COUNTS_FROM_THE_BEGINNING, Diagnostics, given, section, span};
use super::topology::{MAX_CLIENTS, Topology};
use crate::Ask;
use crate::de::{Entries, Spanned};
use crate::remedy::{Suggestion, limit, meant, remove, set, write};
use crate::schema::{ClientsSpec, Document, OptionalField, ScriptLine, Share};
use crate::vocabulary::Vocabulary;
use sim_text::names::Names;
use sim_text::suggest;
use sim_yaml::Node;

pub(super) fn clients(
    check: &mut Diagnostics<'_>,
    words: &Vocabulary,
    document: &Document,
    end: Time,
) -> ClientSettings {
    let mut settings = ClientSettings { keys: DEFAULT_KEYS, ..ClientSettings::none() };
    let Some(at) = &document.clients else { return settings };
    let Some(spec) = &at.value else { return settings };
    let only_scripted = has_only_scripted_requests(document, spec);
    settings.count = if only_scripted { 0 } else { count(check, at, spec).unwrap_or(0) };
    let mut positive = |field, what| check.positive(field, what, write("250ms"));
    settings.timeout = positive(&spec.timeout, "`timeout`").unwrap_or(settings.timeout);
    settings.retry = positive(&spec.retry, "`retry`").unwrap_or(settings.retry);
    match &spec.keys {
        Some(at) if at.value == Some(0) => {
            check.error(&at.span, "`keys` must be at least 1", write("5"));
        }
        keys => settings.keys = given(keys).unwrap_or(settings.keys),
    }
    settings.from = check.instant(&spec.from).unwrap_or(settings.from);
    settings.until = check.instant(&spec.until).unwrap_or(settings.until);
    if settings.until <= settings.from
        && let Some(at) = spec.until.as_ref().or(spec.from.as_ref())
    {
        let from = settings.from.since(Time::ZERO);
        let length = settings.until.since(Time::ZERO).max(Duration::from_secs(1));
        let help = set("until", (from + length).to_string()).because(COUNTS_FROM_THE_BEGINNING);
        check.error(&at.span, "`until` must be later than `from`", help);
    }
    if settings.from >= end
        && let Some(at) = spec.from.as_ref()
    {
        let help = check.longer(settings.from + Duration::from_secs(10));
        check.error(
            &at.span,
            format!("the clients must start before the run ends at {end:?}"),
            help,
        );
    }
    let pace = if only_scripted {
        None
    } else if has_client_scripts(document) {
        scripted_pace(check, spec)
    } else {
        pace(check, at, spec, settings.count)
    };
    settings.pace = pace.unwrap_or(settings.pace);
    settings.mix = mix(check, words, &spec.mix);
    if words.operations.is_empty() {
        check.error(
            &at.span,
            "this protocol does not define any client operations",
            remove("clients"),
        );
    }
    settings
}

fn count(
    check: &mut Diagnostics<'_>,
    at: &Spanned<ClientsSpec>,
    spec: &ClientsSpec,
) -> Option<u32> {
    let Some(Spanned { span, value }) = &spec.count else {
        return check.reject(
            &at.span,
            "`clients` is missing the required key `count`",
            set("count", "3"),
        );
    };
    match (*value)? {
        0 => check.reject(
            span,
            "`count` must be at least 1",
            set("count", "3").or(remove("clients")),
        ),
        count @ 1..=MAX_CLIENTS => Some(count),
        many => check.reject(span, format!("too many clients: {many}"), limit("10_000")),
    }
}

/// Whether `clients` only sets timeouts for scripted requests, without defining a workload.
fn has_only_scripted_requests(document: &Document, spec: &ClientsSpec) -> bool {
    let waits = spec.timeout.is_some() || spec.retry.is_some();
    let ClientsSpec { count, rate, think, mix, keys, from, until, .. } = spec;
    let workload =
        [span(count), span(rate), span(think), span(mix), span(keys), span(from), span(until)];
    waits
        && document.script.is_some()
        && !has_client_scripts(document)
        && workload.iter().all(Option::is_none)
}

/// Whether any script line uses `by` to send its request from a workload client.
fn has_client_scripts(document: &Document) -> bool {
    let lines = section(&document.script).map_or(&[][..], |lines| lines);
    lines.iter().any(|line| line.value.as_ref().is_some_and(|line| line.by.is_some()))
}

/// Whether a request is queued when its client is busy. This is the default if the script assigns requests to specific
/// clients.
pub(super) fn queue(document: &Document) -> bool {
    let queue = section(&document.clients).and_then(|clients| given(&clients.queue));
    queue.unwrap_or_else(|| has_client_scripts(document))
}

/// Scripted clients are open-loop: they send each request at its scheduled time without waiting for earlier replies.
fn scripted_pace(check: &mut Diagnostics<'_>, spec: &ClientsSpec) -> Option<Pace> {
    let others = [
        ("rate", span(&spec.rate)),
        ("think", span(&spec.think)),
        ("mix", span(&spec.mix)),
        ("from", span(&spec.from)),
        ("until", span(&spec.until)),
    ];
    for (key, span) in others {
        if let Some(span) = span {
            let what =
                format!("`{key}` cannot be used when the clients' requests come from `script`");
            let help = remove(key).because("clients send either scripted or random requests");
            check.error(&span, what, help);
        }
    }
    Some(Pace::Open { every: Duration::from_secs(1) })
}

fn pace(
    check: &mut Diagnostics<'_>,
    at: &Spanned<ClientsSpec>,
    spec: &ClientsSpec,
    count: u32,
) -> Option<Pace> {
    match (&spec.rate, &spec.think) {
        (Some(_), Some(think)) => {
            let help = remove("think").or(remove("rate")).because(
                "`rate` is the total request rate, regardless of replies; `think` is how long \
                 each client pauses after a reply",
            );
            check.reject(&think.span, "cannot specify both `rate` and `think`", help)
        }
        (None, None) => {
            let help = set("rate", "50/s").or(set("think", "10ms..20ms"));
            let help =
                help.because("clients either send at a fixed total rate or pause after each reply");
            check.reject(&at.span, "`clients` must specify either `rate` or `think`", help)
        }
        (None, Some(think)) => think.value.map(|think| Pace::Closed { think }),
        (Some(rate), None) => {
            let gap = |rate: Rate| rate.gap(count.max(1));
            let every = rate.value.and_then(gap);
            if rate.value.is_some() && every.is_none() {
                let what = "this rate is out of range";
                let help =
                    write("1_000/s").because("a client sends at most one request per nanosecond");
                check.error(&rate.span, what, help);
            }
            every.map(|every| Pace::Open { every })
        }
    }
}

fn mix(
    check: &mut Diagnostics<'_>,
    words: &Vocabulary,
    mix: &OptionalField<Entries<Share>>,
) -> Vec<u32> {
    let operations = words.operations;
    let mut weights = vec![0; operations.len()];
    let Some(at) = mix else {
        weights[..words.usual_operations].fill(1);
        return weights;
    };
    let entries = at.value.as_ref().map_or(&[][..], |entries| &entries.0);
    let (mut percents, mut plain, mut broken) = (0, 0, at.value.is_none());
    for (name, share) in entries {
        let Some(text) = name.value.as_deref() else { continue };
        let Some(operation) = operations.iter().position(|known| *known == text) else {
            let help = meant(text, operations.iter().copied(), "The operations are");
            check.error(&name.span, format!("unknown operation `{text}`"), help);
            broken = true;
            continue;
        };
        match share.value {
            Some(Share::Percent(chance)) => {
                percents += 1;
                weights[operation] = chance.ppm();
            }
            Some(Share::Weight(weight)) => {
                plain += 1;
                weights[operation] = weight;
            }
            None => broken = true,
        }
    }
    if broken {
        return weights;
    }
    let sum: u64 = weights.iter().map(|&weight| u64::from(weight)).sum();
    if percents > 0 && plain > 0 {
        check.error(
            &at.span,
            "`mix` cannot contain both percentages and plain weights",
            "use the same form for every entry",
        );
    } else if percents > 0 && sum != WHOLE {
        let percent = format!("{}.{:04}", sum / 10_000, sum % 10_000);
        let percent = percent.trim_end_matches('0').trim_end_matches('.');
        let what = format!("the percentages in `mix` add up to {percent}%");
        check.error(&at.span, what, as_weights(check, &at.span, entries));
    } else if sum == 0 {
        check.error(
            &at.span,
            "at least one weight in `mix` must be greater than 0",
            set(operations[0], "1"),
        );
    }
    weights
}

/// Suggests replacing percentages with relative weights, which do not have to add up to 100.
fn as_weights(
    check: &Diagnostics<'_>,
    at: &Range<usize>,
    entries: &[(Spanned<String>, Spanned<Share>)],
) -> Suggestion {
    let weight = |(name, share): &(Spanned<String>, Spanned<Share>)| {
        let share = check.text.get(share.span.clone())?.strip_suffix('%')?;
        Some(format!("{}: {}", name.value.as_ref()?, share.parse::<u32>().ok()?))
    };
    let weights: Option<Vec<String>> = entries.iter().map(weight).collect();
    let rule = "make them add up to 100%";
    match weights.filter(|_| check.text[at.clone()].starts_with('{')) {
        Some(weights) => {
            let weights = write(format!("{{ {} }}", weights.join(", ")));
            let words = format!("{rule}, or {weights} to use relative weights");
            weights.in_words(words)
        }
        None => rule.into(),
    }
}

/// The requests submitted directly to nodes, in chronological order.
pub(super) type Script = Vec<Scripted<TaskId, ResultId>>;
/// The scripted requests of each workload client, in chronological order.
pub(super) type ClientScripts = Vec<Vec<Ask<TaskId>>>;

/// Reads the requests of the script, and their expected results.
pub(super) fn script(
    check: &mut Diagnostics<'_>,
    (topology, words): (&Topology, &Vocabulary),
    document: &Document,
    end: Time,
    terms: &mut dyn ValueStore,
) -> (Script, ClientScripts) {
    let (mut script, mut asks) = (Vec::new(), Vec::new());
    if has_client_scripts(document) {
        asks.resize_with(topology.workload as usize, Vec::new);
    }
    let lines = section(&document.script).into_iter().flatten();
    let mut lines: Vec<_> = lines.filter_map(|line| scripted(check, topology, line, end)).collect();
    lines.sort_by_key(|line| line.at);
    for PendingRequest { sender, at, task, expect } in lines {
        let task = task.and_then(|task| parse_operation(check, (topology, words), task, terms));
        let (Some(sender), Some(at), Some(task)) = (sender, at, task) else { continue };
        match sender {
            Sender::AtNode(through) => {
                let expect = expect.and_then(|at| expected(check, words, at, terms));
                script.push(Scripted { at, through, task, expect });
            }
            Sender::Client(client) => {
                if let Some(expect) = expect {
                    let what = "`expect` cannot be combined with `by`";
                    let help = remove("expect").because(
                        "an expected result can only be specified for a request sent with \
                         `through`, as in `through: A`",
                    );
                    check.error(&expect.span, what, help);
                }
                asks[client.index()].push(Ask { at, task });
            }
        }
    }
    (script, asks)
}

/// The client that sends a scripted request.
enum Sender {
    /// The client co-located with this node.
    AtNode(NodeId),
    /// A client of the workload.
    Client(ClientId),
}

/// A script line whose operation and result have not yet been parsed by the protocol.
struct PendingRequest<'d> {
    sender: Option<Sender>,
    at: Option<Time>,
    task: Option<&'d Spanned<String>>,
    expect: Option<&'d Spanned<String>>,
}

fn scripted<'d>(
    check: &mut Diagnostics<'_>,
    topology: &Topology,
    line: &'d Spanned<ScriptLine>,
    end: Time,
) -> Option<PendingRequest<'d>> {
    let spec = line.value.as_ref()?;
    let first = topology.names.iter().next().unwrap_or("A");
    let keys = [
        ("at", spec.at.is_some(), "1s"),
        ("through", spec.through.is_some() || spec.by.is_some(), first),
        ("do", spec.task.is_some(), "put x 1"),
    ];
    let lacking = || keys.iter().filter(|(_, is_given, _)| !is_given);
    if let Some(help) =
        lacking().map(|(key, _, example)| set(key, *example)).reduce(Suggestion::and)
    {
        let names: Vec<String> = lacking().map(|(key, ..)| format!("`{key}`")).collect();
        let names = suggest::list(names.iter().map(String::as_str), "and");
        let noun = if lacking().count() == 1 { "key" } else { "keys" };
        check.error(&line.span, format!("this script line is missing the {noun} {names}"), help);
    }
    let at = check.instant(&spec.at);
    if let (Some(time), Some(field)) = (at, &spec.at)
        && time >= end
    {
        let help = check.longer(time + Duration::from_secs(1));
        check.error(
            &field.span,
            format!("this request must be sent before the run ends at {end:?}"),
            help,
        );
    }
    let sender = sender(check, topology, spec);
    Some(PendingRequest { sender, at, task: spec.task.as_ref(), expect: spec.expect.as_ref() })
}

fn parse_operation(
    check: &mut Diagnostics<'_>,
    (topology, words): (&Topology, &Vocabulary),
    at: &Spanned<String>,
    terms: &mut dyn ValueStore,
) -> Option<TaskId> {
    let text = at.value.as_deref()?;
    let what = format!("`{text}` is not a valid operation for protocol `{}`", words.protocol);
    let task = terms.task(text, &|name: &str| topology.find(name));
    task.map_err(|help| check.error(&at.span, what, Suggestion::from_text(&help))).ok()
}

fn sender(check: &mut Diagnostics<'_>, topology: &Topology, spec: &ScriptLine) -> Option<Sender> {
    match (&spec.through, &spec.by) {
        (Some(_), Some(by)) => {
            let help = remove("by").or(remove("through"));
            let help = help.because(
                "a request is either submitted directly to a node (`through`) or sent by a \
                 client (`by`)",
            );
            check.reject(&by.span, "cannot specify both `through` and `by`", help)
        }
        (Some(at), None) => {
            let word = check.word(&at.span, at.value.as_deref()?);
            topology.node(check, &word).map(Sender::AtNode)
        }
        (None, Some(at)) => {
            let word = check.word(&at.span, at.value.as_deref()?);
            topology.client(check, &word).map(Sender::Client)
        }
        (None, None) => None,
    }
}

fn expected(
    check: &mut Diagnostics<'_>,
    words: &Vocabulary,
    at: &Spanned<String>,
    terms: &mut dyn ValueStore,
) -> Option<Expected<ResultId>> {
    let text = at.value.as_deref()?;
    match text {
        "ok" => return Some(Expected::Ok),
        "refused" => return Some(Expected::Refused),
        "not_ok" => return Some(Expected::NotOk),
        _ => {}
    }
    let Some(value) = text.strip_prefix("value ") else {
        let what = format!("unknown result `{text}`");
        let help = meant(text, ["ok", "refused", "not_ok", "value …"], "The results are");
        return check.reject(&at.span, what, help);
    };
    let what =
        format!("`{}` is not a valid result for protocol `{}`", value.trim(), words.protocol);
    match terms.result(value.trim()) {
        Ok(result) => Some(Expected::Value(result)),
        Err(help) => check.reject(&at.span, what, Suggestion::from_text(&help)),
    }
}

/// Few enough keys that operations conflict, and enough that not all of them do.
const DEFAULT_KEYS: u32 = 5;
/// 100% in parts per million.
const WHOLE: u64 = 1_000_000;

/// A node ID that no cluster uses. It is well below `u32::MAX` because node sets are bitmaps indexed by ID.
const NO_NODE: NodeId = NodeId(1 << 20);

/// Registers the words in the script that look like node IDs but are data, so that `names` does not rename them.
pub(super) fn register_script_data(tree: &Node, names: Names, terms: &dyn ValueStore) -> Names {
    let tasks =
        super::config::list(tree, "script").iter().filter_map(|line| line.get("do")?.text());
    let tasks = tasks.filter(|task| task.contains('n'));
    let printed =
        tasks.filter_map(|task| terms.reprint(task, &|name| names.find(name).map(|_| NO_NODE)));
    let printed: Vec<String> = printed.collect();
    printed.iter().fold(names, |names, text| names.with_data(text))
}
