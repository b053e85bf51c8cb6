//! Adapts the expectations of a standalone scenario to the entries that a user has added to it.

use std::collections::BTreeMap;

use sim_core::internal::check::builtin;
use sim_core::{Duration, Time};
use sim_yaml::{Node, Value, list, map, scalar};

use super::added_entries::length_of;
use super::case::{SWEEP_EXPECTATIONS, lengthen_limits};
use crate::read::source::ScenarioSource;
use crate::read::yaml::tree_of;

impl ScenarioSource {
    /// Returns the keys of `expect` that apply to a sweep as a whole, and not to each run.
    pub fn sweep_expectations(&self) -> Vec<&'static str> {
        SWEEP_EXPECTATIONS.into_iter().filter(|key| self.has(&["expect", key])).collect()
    }

    /// Returns the scenario without these liveness properties, which may include `answered_within`.
    #[must_use]
    pub fn without_liveness(&self, properties: &[&str]) -> Self {
        let mut tree = tree_of(&self.text);
        if let Some(expect) = tree.get_mut("expect") {
            if let Some(limits) = expect.get_mut("eventually") {
                properties.iter().for_each(|property| limits.set(property, None));
            }
            if expect.get("eventually").is_some_and(|limits| limits.entries().is_empty()) {
                expect.set("eventually", None);
                expect.set("core", None);
            }
            if properties.contains(&builtin::ANSWERED_WITHIN) {
                expect.set(builtin::ANSWERED_WITHIN, None);
            }
        }
        unlist(&mut tree, properties);
        self.written(&tree)
    }

    /// Removes the `expect` of each scripted request that may not have ended before `time`, and returns their number too.
    /// `timeout` is that of the clients.
    pub fn without_replies_from(&self, time: Time, timeout: Duration) -> (Self, usize) {
        let mut tree = tree_of(&self.text);
        let Some(Node { value: Value::List(lines), .. }) = tree.get_mut("script") else {
            return (self.clone(), 0);
        };
        let mut lines = Vec::from_iter(lines.iter_mut());
        lines.sort_by_cached_key(|line| length_of(line, "at"));
        // A client sends its requests one after another.
        let (mut busy_until, mut removed) = (BTreeMap::<String, Time>::new(), 0);
        for line in &mut lines {
            let sender = ["through", "by"].iter().find_map(|key| line.get(key)?.text());
            let end = busy_until.entry(sender.unwrap_or_default().into()).or_insert(Time::ZERO);
            let at = Time::ZERO.saturating_add(length_of(line, "at").unwrap_or_default());
            *end = at.max(*end).saturating_add(timeout);
            if *end >= time && line.get("expect").is_some() {
                line.set("expect", None);
                removed += 1;
            }
        }
        if removed > 0 && lines.iter().all(|line| line.get("expect").is_none()) {
            unlist(&mut tree, &[builtin::SCRIPT]);
        }
        (self.written(&tree), removed)
    }

    /// Adds `more` to the time limit of each liveness property, and sets the end of the run.
    #[must_use]
    pub fn with_more_time(&self, more: Duration, end: Time) -> Self {
        let mut tree = tree_of(&self.text);
        lengthen_limits(&mut tree, more, |_| true);
        if let Some(run) = tree.get_mut("run") {
            run.set("for", Some(scalar(end.since(Time::ZERO).to_string())));
        }
        self.written(&tree)
    }

    /// Returns the scenario with another description.
    #[must_use]
    pub fn with_about(&self, about: &str) -> Self {
        let mut tree = tree_of(&self.text);
        tree.set("about", (!about.is_empty()).then(|| scalar(about)));
        self.written(&tree)
    }
}

/// Removes properties from the lists of `expect`. A scenario must check something, so at least `no_panic` remains.
fn unlist(tree: &mut Node, properties: &[&str]) {
    let mut expect = tree.get("expect").cloned().unwrap_or_else(|| map([]));
    for key in ["always", "violated"] {
        let Some(listed) = expect.get(key) else { continue };
        let names = listed.text().map_or_else(|| listed.items(), |_| std::slice::from_ref(listed));
        let is_kept = |name: &&Node| name.text().is_none_or(|name| !properties.contains(&name));
        let kept = Vec::from_iter(names.iter().filter(is_kept).cloned());
        if kept.len() < names.len() {
            expect.set(key, (!kept.is_empty()).then(|| list(kept)));
        }
    }
    let checks = ["always", "eventually", "violated", builtin::ANSWERED_WITHIN];
    if checks.iter().chain(&SWEEP_EXPECTATIONS).all(|key| expect.get(key).is_none()) {
        expect.set("always", Some(list(vec![scalar(builtin::NO_PANIC)])));
    }
    tree.set("expect", Some(expect));
}
