//! Compiles the `clients` and `script` sections.

use std::collections::{BTreeMap, BTreeSet};

use std::ops::Range;

use sim_core::internal::client::{Expectation, ScriptedTask};
use sim_core::internal::engine::{ProtocolMetadata, ResultId, ValueStore};
use sim_core::internal::fault::FaultOrigin;
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::{AdminRequests, ClientSettings, Plan, RequestPacing, RunLimits};
use sim_core::internal::units::Rate;
use sim_core::{ClientId, Duration, MachineId, NodeId, RequestId, Time};

use super::diagnostics::{COUNTS_FROM_THE_BEGINNING, Diagnostics, given, section, span};
use super::outcomes;
use super::swarm::named;
use super::swarm_all::written_latencies;
use super::topology::{MAX_CLIENTS, Topology};
use crate::draw::actions::PlannedAction;
use crate::error::suggestion::{SuggestedFix, limit, remove, set, write};
use crate::model::durations::{percent, slow_case};
use crate::model::settings::ScriptedClientRequest;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::{MapEntries, Spanned};
use crate::read::schema::{
    ClientsSpec, OptionalField, PercentOrWeight, ScenarioDocument, ScriptedRequestSpec,
};
use sim_text::names::NodeNames;
use sim_text::suggest;
use sim_yaml::Node;

pub(super) fn clients(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    document: &ScenarioDocument,
    end: Time,
) -> ClientSettings {
    let mut settings = ClientSettings { keys: DEFAULT_KEYS, ..ClientSettings::none() };
    let Some(at) = &document.clients else { return settings };
    let Some(spec) = &at.value else { return settings };
    let only_scripted = has_only_scripted_requests(document, spec);
    settings.count = if only_scripted { 0 } else { count(diagnostics, at, spec).unwrap_or(0) };
    let mut positive = |field, what| diagnostics.positive(field, what, write("250ms"));
    settings.timeout = positive(&spec.timeout, "`timeout`").unwrap_or(settings.timeout);
    settings.retry = positive(&spec.retry, "`retry`")
        .unwrap_or_else(|| default_retry(settings.retry, settings.timeout, document));
    match &spec.keys {
        Some(at) if at.value == Some(0) => {
            diagnostics.error(&at.span, "`keys` must be at least 1", write("5"));
        }
        keys => settings.keys = given(keys).unwrap_or(settings.keys),
    }
    settings.from = diagnostics.instant(&spec.from).unwrap_or(settings.from);
    settings.until = diagnostics.instant(&spec.until).unwrap_or(settings.until);
    if settings.until <= settings.from
        && let Some(at) = spec.until.as_ref().or(spec.from.as_ref())
    {
        let from = settings.from.since(Time::ZERO);
        let length = settings.until.since(Time::ZERO).max(Duration::from_secs(1));
        let help = set("until", (from + length).to_string()).because(COUNTS_FROM_THE_BEGINNING);
        diagnostics.error(&at.span, "`until` must be later than `from`", help);
    }
    if settings.from >= end
        && let Some(at) = spec.from.as_ref()
    {
        let help = diagnostics.suggest_longer_run(settings.from + Duration::from_secs(10));
        diagnostics.error(
            &at.span,
            format!("the clients must start before the run ends at {end:?}"),
            help,
        );
    }
    let pace = if only_scripted {
        None
    } else if has_client_scripts(document) {
        scripted_pace(diagnostics, document, spec)
    } else {
        pace(diagnostics, at, spec, settings.count)
    };
    settings.pace = pace.unwrap_or(settings.pace);
    settings.mix = mix(diagnostics, vocabulary, &spec.mix);
    if vocabulary.operations.is_empty() {
        diagnostics.error(
            &at.span,
            "this protocol does not define any client operations",
            remove("clients"),
        );
    }
    settings
}

/// Shortens the `usual` interval between retries to a quarter of the timeout. Otherwise a request to a node that is down
/// would time out before it has tried the others, which looks like an outage of the cluster.
///
/// It still outlasts a round trip, because a client that has moved on to another node ignores the first one's redirect.
pub(super) fn default_retry(
    usual: Duration,
    timeout: Duration,
    document: &ScenarioDocument,
) -> Duration {
    let quarter = Duration::from_nanos(timeout.as_nanos().div_ceil(4));
    let latency = written_latencies(document).map(slow_case).max().unwrap_or(Duration::ZERO);
    usual.min(quarter.max(percent(latency, 300)))
}

fn count(
    diagnostics: &mut Diagnostics<'_>,
    at: &Spanned<ClientsSpec>,
    spec: &ClientsSpec,
) -> Option<u32> {
    let Some(Spanned { span, value }) = &spec.count else {
        return diagnostics.reject(
            &at.span,
            "`clients` is missing the required key `count`",
            set("count", "3"),
        );
    };
    match (*value)? {
        0 => diagnostics.reject(
            span,
            "`count` must be at least 1",
            set("count", "3").or(remove("clients")),
        ),
        count @ 1..=MAX_CLIENTS => Some(count),
        many => diagnostics.reject(span, format!("too many clients: {many}"), limit("10_000")),
    }
}

/// Returns whether the `clients` section only configures timeouts for the requests in `script`, and does not define a
/// random workload.
fn has_only_scripted_requests(document: &ScenarioDocument, spec: &ClientsSpec) -> bool {
    let waits = spec.timeout.is_some() || spec.retry.is_some() || spec.admin.is_some();
    let ClientsSpec { count, rate, think, mix, keys, from, until, .. } = spec;
    let workload =
        [span(count), span(rate), span(think), span(mix), span(keys), span(from), span(until)];
    waits
        && document.script.is_some()
        && !has_client_scripts(document)
        && workload.iter().all(Option::is_none)
}

/// Returns whether any line in `script` has a `by` key, which assigns its request to one of the clients in the
/// `clients` section.
fn has_client_scripts(document: &ScenarioDocument) -> bool {
    let lines = section(&document.script).map_or(&[][..], |lines| lines);
    lines.iter().any(|line| line.value.as_ref().is_some_and(|line| line.by.is_some()))
}

/// Returns whether a client that is still waiting for a reply queues its next request. Defaults to `true` if the script
/// assigns requests to specific clients.
pub(super) fn queue(document: &ScenarioDocument) -> bool {
    let queue = section(&document.clients).and_then(|clients| given(&clients.queue));
    queue.unwrap_or_else(|| has_client_scripts(document))
}

/// Returns how many clients `clients.rate` may add for programs, in which each takes a thread or a connection.
pub(super) const fn spare_clients(metadata: &ProtocolMetadata) -> u32 {
    if metadata.runs_programs { 64 } else { 0 }
}

/// Returns open-loop pacing for scripted clients, because each of their requests becomes due at the time given in the
/// script. Reports an error for any setting in `spec` that only applies to a random workload.
fn scripted_pace(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    spec: &ClientsSpec,
) -> Option<RequestPacing> {
    let others = [
        ("rate", span(&spec.rate)),
        ("think", span(&spec.think)),
        // The ending draws its requests from the mix.
        ("mix", span(&spec.mix).filter(|_| !super::ending::is_mentioned(document))),
        ("from", span(&spec.from)),
        ("until", span(&spec.until).filter(|_| !super::rules::is_drawn(document))),
    ];
    for (key, span) in others {
        if let Some(span) = span {
            let what =
                format!("`{key}` cannot be used when the clients' requests come from `script`");
            let help = remove(key).because("clients send either scripted or random requests");
            diagnostics.error(&span, what, help);
        }
    }
    Some(RequestPacing::Open { every: Duration::from_secs(1) })
}

fn pace(
    diagnostics: &mut Diagnostics<'_>,
    at: &Spanned<ClientsSpec>,
    spec: &ClientsSpec,
    count: u32,
) -> Option<RequestPacing> {
    match (&spec.rate, &spec.think) {
        (Some(_), Some(think)) => {
            let help = remove("think").or(remove("rate")).because(
                "`rate` is the total request rate, regardless of replies; `think` is how long \
                 each client pauses after a reply",
            );
            diagnostics.reject(&think.span, "cannot specify both `rate` and `think`", help)
        }
        (None, None) => {
            let help = set("rate", "50/s").or(set("think", "10ms..20ms"));
            let help =
                help.because("clients either send at a fixed total rate or pause after each reply");
            diagnostics.reject(&at.span, "`clients` must specify either `rate` or `think`", help)
        }
        (None, Some(think)) => think.value.map(|think| RequestPacing::Closed { think }),
        (Some(rate), None) => {
            let gap = |rate: Rate| rate.gap(count.max(1));
            let every = rate.value.and_then(gap);
            if rate.value.is_some() && every.is_none() {
                let what = "this rate is out of range";
                let help =
                    write("1_000/s").because("a client sends at most one request per nanosecond");
                diagnostics.error(&rate.span, what, help);
            }
            every.map(|every| RequestPacing::Open { every })
        }
    }
}

/// Rejects a rate at which the requests of the first second alone would exceed the limit on events. Such a run would
/// fill the memory with pending requests before it reached that limit.
pub(super) fn check_rate(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    plan: &Plan,
) {
    let ClientSettings { count, pace: RequestPacing::Open { every }, from, until, .. } =
        plan.clients
    else {
        return;
    };
    let Some(rate) = section(&document.clients).and_then(|spec| span(&spec.rate)) else { return };
    let window = until.min(plan.end).max(from).since(from).min(Duration::from_secs(1));
    let requests = window.as_nanos() / every.as_nanos().max(1) * u64::from(count);
    if requests > plan.limits.events.max(RunLimits::default().events) {
        let what = "at this rate, a run exceeds `limits.events` within a second";
        diagnostics.error(
            &rate,
            what,
            write("1_000/s").because("each request takes several events"),
        );
    }
}

/// Returns the index of the operation that a key names.
pub(super) fn operation(
    diagnostics: &mut Diagnostics<'_>,
    operations: &[&'static str],
    name: &Spanned<String>,
) -> Option<usize> {
    let known: Vec<(&str, usize)> = operations.iter().copied().zip(0..).collect();
    let unknown = |text: &str| format!("unknown operation `{text}`");
    named(diagnostics, name, &known, "The operations are", unknown)
}

fn mix(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    mix: &OptionalField<MapEntries<PercentOrWeight>>,
) -> Vec<u32> {
    let mut weights = vec![0; vocabulary.operations.len()];
    let Some(at) = mix else {
        weights[..vocabulary.usual_operations].fill(1);
        return weights;
    };
    let entries = at.value.as_ref().map_or(&[][..], |entries| &entries.0);
    let (mut percents, mut plain, mut broken) = (0, 0, at.value.is_none());
    for (name, share) in entries {
        let Some(operation) = operation(diagnostics, vocabulary.operations, name) else {
            broken |= name.value.is_some();
            continue;
        };
        match share.value {
            Some(PercentOrWeight::Percent(chance)) => {
                percents += 1;
                weights[operation] = chance.ppm();
            }
            Some(PercentOrWeight::Weight(weight)) => {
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
        diagnostics.error(
            &at.span,
            "`mix` cannot contain both percentages and plain weights",
            "use the same form for every entry",
        );
    } else if percents > 0 && sum != WHOLE {
        let percent = format!("{}.{:04}", sum / 10_000, sum % 10_000);
        let percent = percent.trim_end_matches('0').trim_end_matches('.');
        let what = format!("the percentages in `mix` add up to {percent}%");
        diagnostics.error(&at.span, what, as_weights(diagnostics, &at.span, entries));
    } else if sum == 0 {
        diagnostics.error(
            &at.span,
            "at least one weight in `mix` must be greater than 0",
            set(vocabulary.operations[0], "1"),
        );
    }
    weights
}

/// Suggests replacing percentages with relative weights, which do not have to add up to 100.
fn as_weights(
    diagnostics: &Diagnostics<'_>,
    at: &Range<usize>,
    entries: &[(Spanned<String>, Spanned<PercentOrWeight>)],
) -> SuggestedFix {
    let weight = |(name, share): &(Spanned<String>, Spanned<PercentOrWeight>)| {
        let share = diagnostics.text.get(share.span.clone())?.strip_suffix('%')?;
        Some(format!("{}: {}", name.value.as_ref()?, share.parse::<u32>().ok()?))
    };
    let weights: Option<Vec<String>> = entries.iter().map(weight).collect();
    let rule = "make them add up to 100%";
    match weights.filter(|_| diagnostics.text[at.clone()].starts_with('{')) {
        Some(weights) => {
            let weights = write(format!("{{ {} }}", weights.join(", ")));
            let help_text = format!("{rule}, or {weights} to use relative weights");
            weights.in_words(help_text)
        }
        None => rule.into(),
    }
}

/// The requests of a script, and their expected results.
pub(super) struct CompiledScript {
    /// The requests that are submitted directly to nodes, in chronological order.
    pub(super) script: Vec<ScriptedTask<TaskId, ResultId>>,
    /// The indexes in `script` of the lines that have `late_client`.
    pub(super) late_lines: BTreeSet<usize>,
    /// The requests of each workload client, in chronological order.
    pub(super) asks: Vec<Vec<ScriptedClientRequest<TaskId>>>,
    /// The expected results of the requests in `asks`.
    pub(super) client_expectations: BTreeMap<RequestId, Expectation<ResultId>>,
    /// The actions that must succeed in some run, which are the required lines without an expected result.
    pub(super) required_actions: BTreeSet<&'static str>,
    /// The time and the task of each required line that is not an action.
    pub(super) required_requests: BTreeSet<(Time, TaskId)>,
    /// Whether any line is not an operator's action.
    pub(super) has_client_operations: bool,
    /// The settings under `clients.admin`, with the lines to which they apply.
    pub(super) admin: Option<AdminRequests>,
    /// The requests that are operators' actions, in chronological order.
    pub(super) actions: Vec<PlannedAction>,
}

/// Reads the script.
pub(super) fn script(
    diagnostics: &mut Diagnostics<'_>,
    (topology, metadata): (&Topology, &ProtocolMetadata),
    document: &ScenarioDocument,
    (end, clients): (Time, &ClientSettings),
    values: &mut dyn ValueStore,
) -> CompiledScript {
    let mut admin = super::admin::admin_requests(diagnostics, metadata.operations, document);
    let (mut client_expectations, mut actions) = (BTreeMap::new(), Vec::new());
    let (mut script, mut asks, mut required_actions) = (Vec::new(), Vec::new(), BTreeSet::new());
    let mut late_lines = BTreeSet::new();
    if has_client_scripts(document) {
        asks.resize_with(topology.workload as usize, Vec::new);
    }
    let required = super::rules::required_script_lines(document);
    let lines = section(&document.script).into_iter().flatten().enumerate();
    let mut lines = Vec::from_iter(lines.filter_map(|(index, line)| {
        Some((scripted(diagnostics, topology, line, end)?, index < required))
    }));
    lines.sort_by_key(|(line, _)| line.at);
    let requests: Vec<&str> =
        lines.iter().filter_map(|(line, _)| line.task?.value.as_deref()).collect();
    let (mut has_client_operations, mut required_requests) = (false, BTreeSet::new());
    for (UnparsedRequest { sender, at, task, expect, is_late }, is_required) in lines {
        let text = task.and_then(|task| task.value.as_deref()).unwrap_or_default();
        let action = task.and_then(|task| action_name(task, values));
        let task =
            task.and_then(|task| parse_operation(diagnostics, (topology, metadata), task, values));
        let (Some(sender), Some(at), Some(task)) = (sender, at, task) else { continue };
        if let Some(admin) = admin.as_mut().filter(|it| it.includes_line(text, metadata.operations))
        {
            admin.scripted.insert(task);
        }
        has_client_operations |= action.is_none();
        if let Some(name) = action {
            let machine = match sender {
                RequestSender::AtNode(node) => Some(MachineId(node.0)),
                RequestSender::Client(_) => None,
            };
            actions.push(PlannedAction { at, name, machine, origin: FaultOrigin::Written });
            required_actions.extend((is_required && expect.is_none()).then_some(name));
        } else if is_required {
            required_requests.insert((at, task));
        }
        let expected =
            expect.and_then(|at| outcomes::expected(diagnostics, metadata, at, &requests, values));
        if let (Some(Expectation::NoReply), Some(expect)) = (expected, expect)
            && at.saturating_add(clients.retry.min(clients.timeout)) > end
        {
            let what = "the run ends too soon after this request to show that it gets no reply";
            diagnostics.error(&expect.span, what, "send it earlier, or make the run longer");
        }
        match sender {
            RequestSender::AtNode(through) => {
                late_lines.extend(is_late.then_some(script.len()));
                script.push(ScriptedTask { at, through, task, expect: expected });
            }
            RequestSender::Client(client) => {
                let requests = &mut asks[client.index()];
                requests.push(ScriptedClientRequest { at, task });
                let number =
                    u32::try_from(requests.len()).expect("a script has fewer than 2³² lines");
                let id = RequestId { client, number };
                client_expectations.extend(expected.map(|expected| (id, expected)));
            }
        }
    }
    CompiledScript {
        script,
        late_lines,
        asks,
        client_expectations,
        required_actions,
        required_requests,
        has_client_operations,
        admin,
        actions,
    }
}

/// Returns the operator's action that a script line names, if any.
pub(super) fn action_name(task: &Spanned<String>, values: &dyn ValueStore) -> Option<&'static str> {
    let (name, _) = values.declarations()?.actions.get_key_value(task.value.as_deref()?.trim())?;
    Some(name)
}

/// The client that sends a scripted request.
enum RequestSender {
    /// The client co-located with this node.
    AtNode(NodeId),
    /// One of the clients defined in the `clients` section.
    Client(ClientId),
}

/// A script line whose operation and result have not yet been parsed by the protocol.
struct UnparsedRequest<'d> {
    sender: Option<RequestSender>,
    at: Option<Time>,
    task: Option<&'d Spanned<String>>,
    expect: Option<&'d Spanned<String>>,
    is_late: bool,
}

fn scripted<'d>(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    line: &'d Spanned<ScriptedRequestSpec>,
    end: Time,
) -> Option<UnparsedRequest<'d>> {
    let spec = line.value.as_ref()?;
    let first = topology.names.iter().next().unwrap_or("A");
    let keys = [
        ("at", spec.at.is_some(), "1s"),
        ("through", spec.through.is_some() || spec.by.is_some(), first),
        ("do", spec.task.is_some(), "put x 1"),
    ];
    let lacking = || keys.iter().filter(|(_, is_given, _)| !is_given);
    if let Some(help) =
        lacking().map(|(key, _, example)| set(key, *example)).reduce(SuggestedFix::and)
    {
        let names: Vec<String> = lacking().map(|(key, ..)| format!("`{key}`")).collect();
        let names = suggest::list(names.iter().map(String::as_str), "and");
        let noun = if lacking().count() == 1 { "key" } else { "keys" };
        diagnostics.error(
            &line.span,
            format!("this script line is missing the {noun} {names}"),
            help,
        );
    }
    let at = diagnostics.instant(&spec.at);
    if let (Some(time), Some(field)) = (at, &spec.at)
        && time >= end
    {
        let help = diagnostics.suggest_longer_run(time + Duration::from_secs(1));
        diagnostics.error(
            &field.span,
            format!("this request must be sent before the run ends at {end:?}"),
            help,
        );
    }
    let sender = sender(diagnostics, topology, spec);
    let (task, expect) = (spec.task.as_ref(), spec.expect.as_ref());
    Some(UnparsedRequest { sender, at, task, expect, is_late: has_late_client(diagnostics, spec) })
}

fn has_late_client(diagnostics: &mut Diagnostics<'_>, spec: &ScriptedRequestSpec) -> bool {
    let Some(Spanned { span: at, value: Some(true) }) = &spec.late_client else { return false };
    let others =
        [("by", span(&spec.by)), ("expect", span(&spec.expect)), ("when", span(&spec.when))];
    for (key, _) in others.iter().filter(|(_, span)| span.is_some()) {
        let help =
            remove("late_client").because("it only keeps the run before this request the same");
        diagnostics.error(at, format!("cannot specify both `late_client` and `{key}`"), help);
    }
    true
}

fn parse_operation(
    diagnostics: &mut Diagnostics<'_>,
    (topology, metadata): (&Topology, &ProtocolMetadata),
    at: &Spanned<String>,
    values: &mut dyn ValueStore,
) -> Option<TaskId> {
    let text = at.value.as_deref()?;
    let what = format!("`{text}` is not a valid operation for protocol `{}`", metadata.name);
    let task = values.task(text, &|name: &str| topology.find(name));
    task.map_err(|help| diagnostics.error(&at.span, what, SuggestedFix::from_text(&help))).ok()
}

fn sender(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    spec: &ScriptedRequestSpec,
) -> Option<RequestSender> {
    match (&spec.through, &spec.by) {
        (Some(_), Some(by)) => {
            let help = remove("by").or(remove("through"));
            let help = help.because(
                "a request is either submitted directly to a node (`through`) or sent by a \
                 client (`by`)",
            );
            diagnostics.reject(&by.span, "cannot specify both `through` and `by`", help)
        }
        (Some(at), None) => {
            let word = diagnostics.word(&at.span, at.value.as_deref()?);
            topology.node(diagnostics, &word).map(RequestSender::AtNode)
        }
        (None, Some(at)) => {
            let word = diagnostics.word(&at.span, at.value.as_deref()?);
            topology.client(diagnostics, &word).map(RequestSender::Client)
        }
        (None, None) => None,
    }
}

/// The default number of keys that clients use. It is chosen so that concurrent operations often, but not always,
/// access the same key.
const DEFAULT_KEYS: u32 = 5;
/// 100% in parts per million.
const WHOLE: u64 = 1_000_000;

/// A placeholder node ID that is too high to occur in any cluster. `u32::MAX` is not used because node sets are bitmaps
/// indexed by ID, so a set containing it would be huge.
const NO_NODE: NodeId = NodeId(1 << 20);

/// Finds data values in the script that happen to look like node IDs, such as `n1`. Registers them with `names` so that
/// they are not replaced with node names in the output.
pub(super) fn register_script_data(
    tree: &Node,
    names: NodeNames,
    values: &dyn ValueStore,
) -> NodeNames {
    let tasks =
        super::config::list(tree, "script").iter().filter_map(|line| line.get("do")?.text());
    let tasks = tasks.filter(|task| task.contains('n'));
    let printed =
        tasks.filter_map(|task| values.reprint(task, &|name| names.find(name).map(|_| NO_NODE)));
    let printed: Vec<String> = printed.collect();
    printed.iter().fold(names, |names, text| names.with_data(text))
}
