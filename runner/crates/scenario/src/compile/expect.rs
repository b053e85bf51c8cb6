//! Compiles the `expect` section, which lists properties and coverage points.

use sim_core::chance::Probability;
use sim_core::internal::check::builtin;
use sim_core::{Duration, NodeId, Time};

use super::diagnostics::{Diagnostics, section};
use super::topology::Topology;
use crate::error::suggestion::{
    APPENDED, SuggestedFix, choose, cut, did_you_mean, set, set_at, write,
};
use crate::model::ending::is_not_durable;
use crate::model::expect::{CoverageThreshold, ExpectedProperties};
use crate::model::vocabulary::{ALWAYS_CHECKED, ProtocolVocabulary};
use crate::read::de::{MapEntries, OneOrMore, Spanned};
use crate::read::schema::{ExpectationsSpec, OptionalField, PercentOrWeight, ScenarioDocument};
use sim_text::suggest;

/// The fault-free phase at the end of a run. A liveness property can only be checked if its time limit fits in this
/// phase.
pub(super) struct FaultFreePhase {
    pub(super) from: Time,
    pub(super) end: Time,
    /// If some triggered fault can still start at the very end of the run, this holds its line number and its index in
    /// the `faults` list.
    pub(super) waits: Option<(usize, usize)>,
}

pub(super) fn expect(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    vocabulary: &ProtocolVocabulary,
    opt_in: &[&str],
    calm: Option<&FaultFreePhase>,
) -> ExpectedProperties {
    let mut expect = ExpectedProperties::default();
    let scripted = section(&document.script).is_some_and(|lines| {
        lines.iter().any(|line| line.value.as_ref().is_none_or(|line| line.expect.is_some()))
    });
    let Some(at) = &document.expect else {
        if !scripted {
            let help = set_at(["expect"], "{ always: all }")
                .because("only the properties listed under `expect` are checked");
            diagnostics.missing("missing key `expect`: the scenario does not check anything", help);
        }
        return expect;
    };
    let Some(spec) = &at.value else { return expect };
    if !scripted {
        let lists = [&spec.always, &spec.violated].into_iter().filter_map(section);
        let is_script = |name: &&Spanned<String>| name.value.as_deref() == Some(builtin::SCRIPT);
        for name in lists.flat_map(|list| &list.0).filter(is_script) {
            let help = cut().because("this property checks the `expect` of each line in `script`");
            diagnostics.error(
                &name.span,
                "cannot check the `script` property: the scenario does not contain a script",
                help,
            );
        }
    }
    expect.always = invariants(diagnostics, vocabulary, opt_in, &spec.always);
    expect.sometimes =
        names(diagnostics, vocabulary, &spec.sometimes, "sometimes", &vocabulary.points);
    expect.often = often(diagnostics, vocabulary, &spec.often);
    expect.eventually = liveness_properties(diagnostics, vocabulary, &spec.eventually, calm);
    if let Some(core) = spec.core.as_ref().filter(|_| spec.eventually.is_none()) {
        let help = "add a property under `eventually`, or remove `core`";
        diagnostics.warn(&core.span, "`core` has no effect without a liveness property", help);
    }
    let has_requests = document.clients.is_some() || document.script.is_some();
    let reply = reply(document).map(|(name, _)| (&name.span, builtin::REPLY));
    let answered = spec.answered_within.as_ref().map(|at| (&at.span, builtin::ANSWERED_WITHIN));
    for (span, name) in reply.into_iter().chain(answered).filter(|_| !has_requests) {
        diagnostics.error(
            span,
            format!("cannot check `{name}` without client requests"),
            suggest_workload(),
        );
    }
    expect.violated = violated(diagnostics, vocabulary, spec, &expect);
    if spec.answered_within.is_some() && !expect.violated.contains(&builtin::ANSWERED_WITHIN) {
        expect.always.push(builtin::ANSWERED_WITHIN);
    }
    let nothing = spec.always.is_none()
        && spec.eventually.is_none()
        && spec.sometimes.is_none()
        && spec.often.is_none()
        && spec.violated.is_none()
        && spec.answered_within.is_none()
        && spec.measured.is_none();
    let is_measured = spec.measured.is_some();
    let empty =
        expect == ExpectedProperties::default() && !is_measured && diagnostics.problems.is_empty();
    let is_all = listed_properties(document).filter(|name| !is_not_durable(name)).eq([ALL]);
    if empty && is_all && !scripted {
        // A protocol without properties relies on its assertions.
        expect.always.push(builtin::NO_PANIC);
    } else if (nothing || empty) && !scripted {
        let help = set("always", "all")
            .or("list a property under `always`, `eventually`, `sometimes`, `often` or \
             `violated`");
        diagnostics.error(&at.span, "`expect` does not list anything to check", help);
    }
    expect
}

/// Returns the nodes that must satisfy the liveness properties. An empty list means all nodes.
pub(super) fn core(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    document: &ScenarioDocument,
) -> Vec<NodeId> {
    let core = section(&document.expect).and_then(|expect| section(&expect.core));
    core.map_or_else(Vec::new, |core| topology.nodes(diagnostics, core))
}

fn liveness_properties(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    entries: &OptionalField<MapEntries<Duration>>,
    calm: Option<&FaultFreePhase>,
) -> Vec<(&'static str, Duration)> {
    let mut liveness_checks = Vec::new();
    for (name, at) in section(entries).map_or(&[][..], |entries| &entries.0) {
        let liveness = find(diagnostics, vocabulary, name, "eventually", &vocabulary.eventually);
        let within = diagnostics.length(&Some(at.clone()));
        let (Some(liveness), Some(within)) = (liveness, within) else { continue };
        if let Some(calm) = calm.filter(|calm| calm.from + within > calm.end) {
            let (what, help) = too_late(diagnostics, calm, within);
            diagnostics.error(&at.span, what, help);
        }
        liveness_checks.push((liveness, within));
    }
    liveness_checks
}

/// Suggests adding a workload.
pub(super) fn suggest_workload() -> SuggestedFix {
    set_at(["clients"], "{ count: 1, rate: 10/s }")
        .because("alternatively, send requests from a `script`")
}

/// Builds the error and suggested fix for a liveness time limit that extends past the end of the run.
fn too_late(
    diagnostics: &Diagnostics<'_>,
    calm: &FaultFreePhase,
    within: Duration,
) -> (String, SuggestedFix) {
    let FaultFreePhase { from, end, waits } = calm;
    // Compute the latest time at which a fault could start. Round it down, so that the property still gets its full
    // time limit.
    let nanos = end.since(Time::ZERO + within).as_nanos().saturating_sub(1);
    let unit = if nanos < 1_000_000_000 { 1_000_000 } else { 1_000_000_000 };
    let latest = Duration::from_nanos(nanos - nanos % unit);
    match waits {
        // Suggest setting an end time for the fault's trigger. Making the run longer would not help, because the fault
        // could still start just before the run ends.
        Some((line, entry)) if !latest.is_zero() => {
            let what = "not enough time to check this property: the fault on line";
            let what = format!("{what} {line} may start as late as the end of the run");
            let waits = set_at(["faults", &entry.to_string(), "when", "until"], latest.to_string());
            let help_text = format!(
                "make the fault start no later than {latest}: `when: {{ …, until: {latest} \
                 }}`"
            );
            (what, waits.in_words(help_text))
        }
        _ => {
            let left = end.since(*from);
            let what = format!(
                "this time limit is too long: only {left} of the run remains after the last \
             fault at {from:?}"
            );
            (
                what,
                diagnostics
                    .suggest_longer_run(*from + within)
                    .because(format!("the run currently ends at {end:?}")),
            )
        }
    }
}

/// Compiles `expect.often`, which lists coverage points together with the minimum number or percentage of runs that
/// must reach each point.
fn often(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    entries: &OptionalField<MapEntries<PercentOrWeight>>,
) -> Vec<(&'static str, CoverageThreshold)> {
    let mut often = Vec::new();
    for (name, at) in section(entries).map_or(&[][..], |entries| &entries.0) {
        let least = match at.value {
            Some(PercentOrWeight::Percent(share)) if share > Probability::NEVER => {
                CoverageThreshold::Share(share)
            }
            Some(PercentOrWeight::Weight(runs)) if runs > 0 => CoverageThreshold::Runs(runs),
            Some(_) => {
                let help = write("5%")
                    .or(write("10"))
                    .because("specify either a percentage or a number of runs");
                diagnostics.error(
                    &at.span,
                    "a threshold under `often` must be greater than 0",
                    help,
                );
                continue;
            }
            None => continue,
        };
        if let Some(point) = find(diagnostics, vocabulary, name, "often", &vocabulary.points) {
            often.push((point, least));
        }
    }
    often
}

fn reply(document: &ScenarioDocument) -> Option<&(Spanned<String>, Spanned<Duration>)> {
    let entries = section(&section(&document.expect)?.eventually)?;
    entries.0.iter().find(|(name, _)| name.value.as_deref() == Some(builtin::REPLY))
}

/// Returns the time limit within which every request must be answered, even during faults, if the scenario sets one.
pub(super) fn answered_within(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Option<Duration> {
    let within = &section(&document.expect)?.answered_within;
    let length = diagnostics.length(within)?;
    if length.is_zero() {
        diagnostics.error(
            &within.as_ref()?.span,
            "`answered_within` must be greater than 0",
            write("2s"),
        );
    }
    Some(length)
}

/// Reads a key of `expect` that is either `required`, which is the default, or `optional`.
pub(super) fn is_optional(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    key: &str,
    field: fn(&ExpectationsSpec) -> &Option<Spanned<String>>,
) -> bool {
    const CHOICES: [&str; 2] = ["required", "optional"];
    let written = section(&document.expect).and_then(|expect| field(expect).as_ref());
    let Some(Spanned { span, value: Some(text) }) = written else { return false };
    if !CHOICES.contains(&text.as_str()) {
        let help = did_you_mean(text, CHOICES, "The choices are");
        diagnostics.error(span, format!("`{text}` is not a valid value for `expect.{key}`"), help);
    }
    text == "optional"
}

/// The properties that a scenario is expected to violate.
fn violated(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    spec: &ExpectationsSpec,
    expect: &ExpectedProperties,
) -> Vec<&'static str> {
    let list = &spec.violated;
    let timed = spec.answered_within.as_ref().map(|_| builtin::ANSWERED_WITHIN);
    let all = vocabulary.always.iter().chain(&vocabulary.eventually).copied().chain(timed);
    let violated = names(diagnostics, vocabulary, list, "violated", &all.collect::<Vec<_>>());
    let entries = section(list).map_or(&[][..], |list| &list.0);
    for (name, text) in entries.iter().filter_map(|name| Some((name, name.value.as_deref()?))) {
        if expect.always.contains(&text) {
            let what = format!("`{text}` cannot be listed under both `always` and `violated`");
            diagnostics.error(&name.span, what, cut().or("remove it from `always`"));
        }
        let timed = expect.eventually.iter().any(|(liveness, _)| *liveness == text);
        if vocabulary.eventually.contains(&text) && !timed {
            let what = format!("missing time limit for liveness property `{text}`");
            diagnostics.error(&name.span, what, set_at(["expect", "eventually", text], "2s"));
        }
    }
    violated
}

/// Compiles `expect.always`, which is either a list of invariants, or `all` with exceptions of the form `not NAME`. The
/// early warnings, `state_is_restored` and the properties of the ending are not part of `all`, but can be listed next
/// to it.
fn invariants(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    opt_in: &[&str],
    list: &OptionalField<OneOrMore<Spanned<String>>>,
) -> Vec<&'static str> {
    let entries = section(list).map_or(&[][..], |list| &list.0);
    let has = |text: &str| entries.iter().any(|name| name.value.as_deref() == Some(text));
    // The ending checks its properties even if they are not listed, so an exception does not need `all`.
    let ending_exception = |name: &Spanned<String>| {
        let left_out = name.value.as_deref()?.strip_prefix("not ")?.trim();
        vocabulary.is_ending_property(left_out).then(|| left_out.to_owned())
    };
    for name in entries {
        match ending_exception(name).as_deref() {
            Some(builtin::STILL_WORKS) => {
                let help =
                    cut().because("a system that is stuck by design needs `evidence: optional`");
                diagnostics.error(&name.span, "`still_works` cannot be excluded", help);
            }
            Some(left_out) if has(left_out) => {
                let what = format!("`{left_out}` is both listed and excluded");
                diagnostics.error(&name.span, what, cut());
            }
            _ => {}
        }
    }
    if !has(ALL) {
        return diagnostics.names(list, |diagnostics, name| match ending_exception(name) {
            Some(_) => None,
            None => find(diagnostics, vocabulary, name, "always", &vocabulary.always),
        });
    }
    let is_opt_in = |name: &str| {
        builtin::EARLY_WARNINGS.contains(&name)
            || opt_in.contains(&name)
            || name == builtin::STATE_IS_RESTORED && vocabulary.is_built_in(name)
    };
    let own = vocabulary
        .own_invariants()
        .iter()
        .copied()
        .filter(|name| !ALWAYS_CHECKED.contains(name) && !is_opt_in(name));
    let mut all: Vec<&str> = own.collect();
    for name in entries {
        let Some(text) = name.value.as_deref().filter(|text| *text != ALL) else { continue };
        if is_opt_in(text) || vocabulary.is_ending_property(text) {
            let added = find(diagnostics, vocabulary, name, "always", &vocabulary.always);
            all.extend(added.filter(|added| !all.contains(added)));
            continue;
        }
        let Some(left_out) = text.strip_prefix("not ") else {
            let help = cut().or(write(format!("not {text}")));
            diagnostics.error(&name.span, format!("`{text}` is already included in `all`"), help);
            continue;
        };
        let named = Spanned { value: Some(left_out.trim().to_owned()), span: name.span.clone() };
        let left_out = find(diagnostics, vocabulary, &named, "always", &vocabulary.always);
        all.retain(|name| Some(*name) != left_out);
    }
    all
}

/// Returns the properties that the scenario checks only because it specifies `all`, without listing them by name.
pub(super) fn implied(
    document: &ScenarioDocument,
    expect: &ExpectedProperties,
) -> Vec<&'static str> {
    let listed = section(&document.expect).and_then(|spec| section(&spec.always));
    let has_all =
        listed.is_some_and(|list| list.0.iter().any(|item| item.value.as_deref() == Some(ALL)));
    let is_implied = |name: &&str| {
        has_all
            && *name != builtin::ANSWERED_WITHIN
            && listed_properties(document).all(|it| it != *name)
    };
    expect.always.iter().copied().filter(is_implied).collect()
}

/// Returns the entries of `always` and `violated`, as they are written.
pub(super) fn listed_properties(document: &ScenarioDocument) -> impl Iterator<Item = &str> {
    let lists = section(&document.expect).into_iter().flat_map(|it| [&it.always, &it.violated]);
    lists.filter_map(section).flat_map(|list| &list.0).filter_map(|name| name.value.as_deref())
}

const ALL: &str = "all";

fn names(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    list: &OptionalField<OneOrMore<Spanned<String>>>,
    key: &str,
    allowed: &[&'static str],
) -> Vec<&'static str> {
    diagnostics.names(list, |diagnostics, name| find(diagnostics, vocabulary, name, key, allowed))
}

fn find(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    name: &Spanned<String>,
    key: &str,
    allowed: &[&'static str],
) -> Option<&'static str> {
    let text = name.value.as_deref()?;
    let found = allowed.iter().find(|known| **known == text).copied();
    if found.is_some() {
        return found;
    }
    if let Some((sort, there)) = elsewhere(vocabulary, text) {
        let what = format!("`{text}` cannot be listed under `{key}`");
        let help = format!("it is {sort}: {there}");
        return diagnostics.reject(&name.span, what, there.and(cut()).in_words(help));
    }
    let all_of_them = (key == "always").then_some(ALL);
    let allowed = || all_of_them.into_iter().chain(allowed.iter().copied());
    let here = format!("`{key}` accepts {}", suggest::list(allowed(), "and"));
    let help = match suggest::closest(text, allowed()) {
        Some(meant) => write(meant).in_words(format!("did you mean `{meant}`? {here}")),
        None => choose(allowed(), here),
    };
    diagnostics.reject(&name.span, format!("unknown property or coverage point `{text}`"), help)
}

/// Diagnoses a name that is listed under the wrong key of `expect`. Returns what kind of thing it names, such as an
/// invariant, and a fix that lists it under the right key.
fn elsewhere(vocabulary: &ProtocolVocabulary, name: &str) -> Option<(&'static str, SuggestedFix)> {
    // If the list already exists, append the name to it.
    let listed =
        |key| set_at(["expect", key, APPENDED], name).in_words(format!("list it under `{key}`"));
    let is_in = |names: &[&str]| names.contains(&name);
    if is_in(&vocabulary.always) {
        Some(("an invariant", listed("always")))
    } else if is_in(&vocabulary.eventually) {
        Some((
            "a liveness property, which needs a time limit",
            set_at(["expect", "eventually", name], "2s"),
        ))
    } else if is_in(&vocabulary.points) {
        Some(("a coverage point", listed("sometimes")))
    } else if name == builtin::ANSWERED_WITHIN {
        Some(("a time limit, which is a separate key of `expect`", set_at(["expect", name], "2s")))
    } else {
        None
    }
}
