//! Shrinks a scenario by removing and simplifying its requests. The randomly generated workload is first converted to a
//! script, so that requests can be removed one by one. Each remaining request is then reassigned to a client that is
//! co-located with a node, because such a client does not use the network.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::Time;
use sim_run::choices::explicit::GeneratedOperation;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{DeliveryStatus, RunTrace, TraceCaptureOptions};
use sim_scenario::schedule_entry::as_node;
use sim_yaml::{Node, scalar};

use super::draft::{CandidateScenario, PAUSE, entry, is_generated, length, path};
use super::lists::drop_entries;
use super::oracle::SeedPolicy;
use super::search::Shrinker;

/// Tries to remove all requests, then only the generated ones, then only the scripted ones.
pub(super) fn drop_workload(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    let without = |keys: &[&str]| {
        let has_any = keys.iter().any(|key| best.has(key));
        has_any.then(|| keys.iter().fold(best.clone(), |draft, key| draft.with(key, None)))
    };
    let script_only = match search.oracle.preconditions.are_enforced {
        true => without_workload(&best),
        false => without(&["clients"]),
    };
    let none = [without(&["clients", "script"]), script_only, without(&["script"])];
    let candidates: Vec<CandidateScenario> = none.into_iter().flatten().collect();
    search.first_of(search.seeds, &candidates).is_some()
}

/// The keys of `clients` that configure the generated workload.
const WORKLOAD: [&str; 6] = ["rate", "think", "mix", "from", "until", "keys"];
/// The keys of `clients` from which the ending draws its requests.
pub(super) const USED_BY_ENDING: [&str; 2] = ["mix", "keys"];

/// Whether the clients generate their requests.
pub(super) fn has_random_workload(draft: &CandidateScenario) -> bool {
    ["rate", "think"].into_iter().any(|key| draft.at(&path(&["clients", key])).is_some())
}

/// Removes the generated workload, but keeps the script and the client timeouts. Returns `None` if there is no
/// workload.
fn without_workload(draft: &CandidateScenario) -> Option<CandidateScenario> {
    let keys = WORKLOAD.into_iter().chain(["queue"]);
    let keys = keys.chain((!has_client_requests(draft)).then_some("count"));
    has_random_workload(draft).then(|| {
        keys.fold(draft.clone(), |draft, key| draft.with_at(&path(&["clients", key]), None))
    })
}

/// Converts the randomly generated workload to script lines, so that its requests can be removed one by one.
pub(super) fn convert_to_script(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    if !best.has("clients") || has_client_requests(&best) {
        return false;
    }
    let Some(scenario) = search.oracle.load(&best) else { return false };
    let Some(asked) = scenario.spell_out(best.seed).requests else {
        search.cannot_write_requests = true;
        return false;
    };
    // `clients` may only hold timeouts. Reporting a change then would make the caller repeat its passes forever.
    let explicit = with_script(search, &best, asked).filter(|it| it.text() != best.text());
    explicit.is_some_and(|it| search.first_of(SeedPolicy::Own, &[it]).is_some())
}

/// Returns `best` with `asked` in place of its random workload, or `None` if it has no clients.
pub(super) fn with_script(
    search: &Shrinker<'_>,
    best: &CandidateScenario,
    asked: Vec<GeneratedOperation>,
) -> Option<CandidateScenario> {
    let clients = best.get("clients")?;
    let mut script = best.list("script").to_vec();
    script.extend(asked.into_iter().map(|asked| {
        let at = asked.at.since(Time::ZERO).to_string();
        as_node(&[("at", at), ("by", asked.by), ("do", asked.what)])
    }));
    let mut quiet = clients.clone();
    let keeps_ending = search.oracle.preconditions.keeps_ending;
    for key in WORKLOAD.into_iter().filter(|key| !(keeps_ending && USED_BY_ENDING.contains(key))) {
        quiet.set(key, None);
    }
    if clients.get("rate").is_some() && clients.get("queue").is_none() {
        quiet.set("queue", Some(scalar("false")));
    }
    Some(best.with("clients", Some(quiet)).with_list("script", script))
}

/// Tries to remove requests from the script, and then to remove any clients that no longer send requests.
pub(super) fn drop_requests(search: &mut Shrinker<'_>) -> bool {
    let dropped = drop_entries(search, "script");
    let keeps_clients = search.oracle.preconditions.are_enforced && search.best.has("script");
    let renumbered =
        renumbered(&search.best).filter(|draft| draft.has("clients") || !keeps_clients);
    dropped | renumbered.is_some_and(|draft| search.try_candidate(draft))
}

/// Tries to have each request sent by a node's co-located client. Tries all requests at once, and then one at a time.
pub(super) fn move_to_local_clients(search: &mut Shrinker<'_>) -> bool {
    // Skip this pass unless the result can be checked against the same code without the bug. A co-located client cannot
    // fail over to another node, so it may get no reply in cases where the original client would get one.
    if search.oracle.preconditions.are_enforced {
        return false;
    }
    let mut changed = move_lines(search, None);
    let mut number = 0;
    while number < search.best.list("script").len() && !search.is_over() {
        changed |= move_lines(search, Some(number));
        number += 1;
    }
    changed
}

/// Tries to send each generated request straight to the node that served it, at the time at which it arrived there.
/// This drops the retries and redirects before that, so that the faults that caused them can be removed.
pub(super) fn pin_to_serving_nodes(search: &mut Shrinker<'_>) {
    // A co-located client shares the outages of its node, which could make a correct system miss a deadline.
    if search.oracle.preconditions.needs_progress() {
        return;
    }
    let Some(scenario) = search.oracle.load(&search.best) else { return };
    let run = scenario
        .run(search.best.seed, RunOptions::capturing(TraceCaptureOptions::without_states()))
        .captured;
    let script = search.best.list("script");
    let direct = |number: usize| {
        let line = Some(&script[number]).filter(|line| line.get(PAUSE).is_none())?;
        let (node, at) = served(&run, script, line)?;
        let mut direct = in_order(line, &node);
        direct.set("at", Some(scalar(at.since(Time::ZERO).to_string())));
        Some((number, direct))
    };
    let lines: Vec<(usize, Node)> = (0..script.len()).filter_map(direct).collect();
    let mut pin = |lines: &[(usize, Node)]| {
        let mut script = search.best.list("script").to_vec();
        lines.iter().for_each(|(number, line)| script[*number] = line.clone());
        let pinned = search.best.with_list("script", script);
        let unused = if has_client_requests(&pinned) { &[][..] } else { &["count", "queue"] };
        let without = |draft: CandidateScenario, key| draft.with_at(&path(&["clients", key]), None);
        search.try_candidate(unused.iter().copied().fold(pinned, without))
    };
    if !lines.is_empty() && !pin(&lines) {
        lines.chunks(1).for_each(|line| _ = pin(line));
    }
}

/// Returns the node that answered the request on `line`, and when the request first reached it. Without an answer, this
/// is the first node that received the request and did not redirect it.
fn served(run: &RunTrace, script: &[Node], line: &Node) -> Option<(String, Time)> {
    let client = line.get("by")?.text()?;
    let is_earlier = |other: &&Node| {
        other.get("by").and_then(Node::text) == Some(client)
            && length(other.get("at")) < length(line.get("at"))
    };
    let mut operations = run.operations.iter().filter(|it| it.id.client.to_string() == client);
    let id = operations.nth(script.iter().filter(is_earlier).count())?.id;
    let messages =
        |kind| run.messages.iter().filter(move |it| it.request == Some(id) && it.kind == kind);
    let replier = messages("reply").next().map(|reply| reply.from);
    messages("request").find_map(|request| {
        let DeliveryStatus::Received(step) = request.end else { return None };
        let is_served = replier.is_none_or(|node| node == request.to)
            && messages("redirect").all(|redirect| redirect.sent != step);
        is_served.then(|| (run.name(request.to), run.event(step).time))
    })
}

/// Tries to reassign the request on script line `number` to a client that is co-located with a node. If `number` is
/// `None`, tries to reassign all requests.
fn move_lines(search: &mut Shrinker<'_>, number: Option<usize>) -> bool {
    let best = search.best.clone();
    let lines = best.list("script").iter().enumerate();
    let mut moved =
        lines.filter(|(line, _)| number.is_none_or(|number| number == *line)).map(|(_, line)| line);
    if !moved.any(|line| line.get("by").is_some()) {
        return false;
    }
    let nodes = best.nodes();
    // Try each node twice: once with the schedule unchanged, and once without its decisions about client messages.
    // Those decisions can prevent the request from being reassigned.
    search
        .first(2 * nodes.len(), |candidate| {
            let draft = match candidate < nodes.len() {
                true => best.clone(),
                false => without_decisions_about_clients(&best)?,
            };
            Some(with_local_client(&draft, number, &nodes[candidate % nodes.len()]))
        })
        .is_some()
}

/// Returns a copy of the scenario whose schedule has no decisions about client requests or replies. Returns `None` if
/// there are no such decisions to remove.
fn without_decisions_about_clients(draft: &CandidateScenario) -> Option<CandidateScenario> {
    let schedule = draft.list("schedule");
    let is_about_one = |entry: &&Node| {
        let message = entry.get("message").and_then(Node::text).unwrap_or_default();
        [" request#", " reply#"].iter().any(|word| message.contains(word))
    };
    let left: Vec<Node> = schedule.iter().filter(|entry| !is_about_one(entry)).cloned().collect();
    (left.len() < schedule.len()).then(|| draft.with_list("schedule", left))
}

/// Simplifies operations by renumbering their values from 1, or by using a single key.
pub(super) fn shorten_operations(search: &mut Shrinker<'_>) -> bool {
    // Leave the keys and values unchanged if the violated property may depend on them. For example, the results that a
    // script expects depend on both.
    if search.oracle.preconditions.needs_progress() {
        return false;
    }
    let best = search.best.clone();
    let renamed = |shorter: &mut dyn FnMut(&str, usize) -> Option<String>| {
        let mut draft = best.clone();
        for number in 0..best.list("script").len() {
            let path = entry("script", number, "do");
            let Some(text) = best.text_at(&path).filter(|text| !is_generated(text)) else {
                continue;
            };
            let words = text.split(' ').enumerate();
            let words =
                words.map(|(place, word)| shorter(word, place).unwrap_or_else(|| word.into()));
            draft.set_text(&path, words.collect::<Vec<_>>().join(" "));
        }
        draft
    };
    let mut values = BTreeMap::new();
    let counted = renamed(&mut |word, place| {
        let is_value = place > 0 && word.parse::<u64>().is_ok();
        let next = values.len() + 1;
        is_value.then(|| values.entry(word.to_owned()).or_insert(next).to_string())
    });
    let mut key = None;
    let one_key = renamed(&mut |word, place| {
        let is_key =
            place == 1 && word.parse::<u64>().is_err() && !best.nodes().contains(&word.into());
        is_key.then(|| key.get_or_insert_with(|| word.to_owned()).clone())
    });
    let candidates: Vec<CandidateScenario> =
        [one_key, counted].into_iter().filter(|shorter| shorter.text() != best.text()).collect();
    search.first_of(search.seeds, &candidates).is_some()
}

/// First tries to make all requests perform the same operation. Then tries to replace each request's operation with a
/// shorter operation from elsewhere in the script.
pub(super) fn unify_operations(search: &mut Shrinker<'_>) -> bool {
    let tasks = |draft: &CandidateScenario| {
        let tasks = draft.list("script").iter().filter_map(|line| line.get("do")?.text());
        let mut tasks: Vec<String> = tasks.map(str::to_owned).collect();
        tasks.sort_by_key(|task| (task.split(' ').count(), task.len(), task.clone()));
        tasks.dedup();
        tasks
    };
    // Skip this pass unless the result can be checked against the same code without the bug. Checkers may assume that
    // written values are unique, so a repeated value could cause a false violation.
    if search.oracle.preconditions.are_enforced {
        return false;
    }
    let mut changed = false;
    let best = search.best.clone();
    let known = tasks(&best);
    if known.len() > 1 {
        let same = |number: usize| {
            let lines = 0..best.list("script").len();
            Some(lines.fold(best.clone(), |draft, line| {
                draft.with_text(&entry("script", line, "do"), known[number].as_str())
            }))
        };
        changed |= search.first(known.len(), same).is_some();
    }
    let mut line = 0;
    while line < search.best.list("script").len() && !search.is_over() {
        let best = search.best.clone();
        let path = entry("script", line, "do");
        let task = best.text_at(&path).unwrap_or_default().to_owned();
        let words = |task: &str| task.split(' ').count();
        let shorter: Vec<String> =
            tasks(&best).into_iter().filter(|other| words(other) < words(&task)).collect();
        let other = |number: usize| Some(best.with_text(&path, shorter[number].as_str()));
        changed |= search.first(shorter.len(), other).is_some();
        line += 1;
    }
    changed
}

/// Whether the script has any request that is sent by a client from the `clients` section.
pub(super) fn has_client_requests(draft: &CandidateScenario) -> bool {
    draft.list("script").iter().any(|line| line.get("by").is_some())
}

/// Returns a copy of the scenario in which request `number` is sent by a client that is co-located with `node`. If
/// `number` is `None`, this applies to all requests.
fn with_local_client(
    draft: &CandidateScenario,
    number: Option<usize>,
    node: &str,
) -> CandidateScenario {
    let mut script = draft.list("script").to_vec();
    for (line, asked) in script.iter_mut().enumerate() {
        if number.is_none_or(|number| number == line) && asked.get("by").is_some() {
            *asked = in_order(asked, node);
        }
    }
    without_idle_clients(&draft.with_list("script", script))
}

/// Rewrites a script line so that its request is sent through `node`, and puts the line's YAML keys in the conventional
/// order.
fn in_order(line: &Node, node: &str) -> Node {
    let text = |key: &str| line.get(key).and_then(Node::text).unwrap_or_default().to_owned();
    let mut moved = as_node(&[("at", text("at")), ("through", node.into()), ("do", text("do"))]);
    moved.set("expect", line.get("expect").cloned());
    moved.set(PAUSE, line.get(PAUSE).cloned());
    moved
}

/// Removes the `clients` section if none of those clients sends a request.
fn without_idle_clients(draft: &CandidateScenario) -> CandidateScenario {
    if has_client_requests(draft) {
        return draft.clone();
    }
    renumbered(draft).unwrap_or_else(|| draft.with("clients", None))
}

/// Removes the clients that send no requests, and renumbers the remaining clients. This also renumbers the co-located
/// clients, whose IDs come after the ordinary clients' IDs. Returns `None` if no client is idle.
fn renumbered(draft: &CandidateScenario) -> Option<CandidateScenario> {
    let script = draft.list("script");
    let count = path(&["clients", "count"]);
    let known: usize = draft.text_at(&count)?.parse().ok()?;
    let is_scripted =
        ["rate", "think"].iter().all(|key| draft.at(&path(&["clients", key])).is_none());
    let texts = |key: &'static str| {
        script.iter().filter_map(move |line| line.get(key).and_then(Node::text).map(str::to_owned))
    };
    let asking: BTreeSet<String> = texts("by").collect();
    if !is_scripted || asking.len() >= known {
        return None;
    }
    let beside: BTreeSet<String> = texts("through").collect();
    let clients = (1..=known).map(|number| format!("c{number}"));
    let clients = clients.filter(|client| asking.contains(client));
    let all = clients.chain((1..=beside.len()).map(|number| format!("c{}", known + number)));
    let names: BTreeMap<String, String> =
        all.zip(1..).map(|(client, number)| (client, format!("c{number}"))).collect();
    let draft = draft.renamed(&names);
    Some(match asking.len() {
        0 => draft.with("clients", None),
        some => draft.with_text(&count, some.to_string()),
    })
}
