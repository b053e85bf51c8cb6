//! Tests the error messages for invalid scenarios, and checks that each suggested fix resolves the error it is attached
//! to.

use std::path::Path;

use sim_scenario::{ScenarioErrors, ScenarioSource, protocol_of};
use sim_scenario::{corrected, messages};

use crate::compiled::{Compiled, compiled};
use crate::register::StubRegisterSubject;
use crate::transcripts::{self, SET, difference};

#[test]
fn every_error_is_explained_and_every_suggested_fix_works() {
    let bless = std::env::var_os("BLESS").is_some();
    let (mut different, mut useless, mut cases) = (Vec::new(), Vec::new(), 0);
    for transcript in transcripts::all() {
        let texts = transcript.cases.iter().map(|case| &case.text);
        let diagnostics: Vec<Vec<String>> =
            texts.map(|text| diagnostics(text, &mut useless)).collect();
        for (case, diagnostics) in transcript.cases.iter().zip(&diagnostics) {
            cases += 1;
            if case.expected != *diagnostics {
                different.push(format!("{}\n{}", case.text, diagnostics.join("----\n")));
            }
        }
        if bless {
            transcript.bless(&diagnostics);
        }
    }
    assert!(useless.is_empty(), "these suggested fixes do not work:\n{}", useless.join("\n"));
    assert!(cases >= 280, "{cases} cases");
    assert!(bless || different.is_empty(), "not as expected:\n{}", different.join("\n"));
}

/// Returns a scenario's error messages, followed by the changes that each suggested fix makes. Any fix that fails to
/// resolve its error is added to `useless`.
fn diagnostics(text: &str, useless: &mut Vec<String>) -> Vec<String> {
    let Err(errors) = read(text) else { return vec!["it is accepted\n".into()] };
    let mut diagnostics = vec![format!("{errors}\n")];
    for line in diagnostics[0].lines() {
        assert!(line.chars().count() <= 80, "too wide: {line}");
    }
    // Skip the fixes if the test case uses `--set` overrides, because the positions in the fixes then no longer match
    // the original file.
    if text.starts_with(SET) {
        return diagnostics;
    }
    let is_alone = errors.count() == 1;
    for (error, changes) in corrected(&errors) {
        for texts in changes {
            let helps = best(text, &error, &texts);
            let Some(after) = helps else {
                let led: Vec<String> = texts.iter().map(|after| difference(text, after)).collect();
                useless.push(format!("{error}\n{}", led.join("or\n")));
                continue;
            };
            // If there are several errors, show only one sequence of fixes that leads to a valid scenario.
            if (is_alone || diagnostics.len() == 1)
                && let Some(right) = fully_fixed(after, 20)
            {
                diagnostics.push(difference(text, &right));
            }
        }
    }
    diagnostics
}

/// Counts the occurrences of an error in a scenario.
fn occurrences(text: &str, error: &str) -> usize {
    let same = |errors| messages(&errors).iter().filter(|other| *other == error).count();
    read(text).err().map_or(0, same)
}

/// Repeatedly applies the first suggested fix until the scenario is valid, and returns the fixed text. Returns `None`
/// if an error has no automatic fix, or if more than `most` fixes are needed.
fn fully_fixed(text: &str, most: usize) -> Option<String> {
    let Err(errors) = read(text) else { return Some(text.into()) };
    let mut changes = corrected(&errors).into_iter();
    let (error, changes) = changes.find(|(_, changes)| !changes.is_empty())?;
    fully_fixed(best(text, &error, changes.first()?)?, most.checked_sub(1)?)
}

/// Among the alternative fixes that remove `error`, returns the one that leaves the fewest other errors.
fn best<'t>(text: &str, error: &str, after: &'t [String]) -> Option<&'t String> {
    let before = occurrences(text, error);
    let helpful = after.iter().filter(|after| occurrences(after, error) < before);
    helpful.min_by_key(|after| read(after).err().map_or(0, |errors| errors.count()))
}

fn read(text: &str) -> Result<Compiled<StubRegisterSubject>, ScenarioErrors> {
    let mut source = ScenarioSource::new(Path::new("x.yaml"), text);
    if let Some(given) = text.lines().next().and_then(|first| first.strip_prefix(SET)) {
        let overrides: Vec<String> = given.split(" ; ").map(str::to_owned).collect();
        source = source.with_overrides(&overrides)?;
    }
    protocol_of(&source, &["gossip", "raft", "register"])?;
    compiled(&source)
}
