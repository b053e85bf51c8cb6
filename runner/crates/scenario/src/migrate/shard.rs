//! Migrates the header of a shard. The values of the runs that follow it have never changed their form.

use std::io;

use serde::Serialize as _;
use serde_json::ser::{CompactFormatter, Formatter};
use serde_json::{Value, json};
use sim_core::subject::{NameKind, Renames};

use super::document::Document;
use super::names::KEYS;
use super::{RenamesOf, defaults, finish, names, schema_of};

/// The schema of the shards that this build writes.
pub const SHARD_SCHEMA: u64 = 7;

/// Whether a shard of this schema ends with a checksum.
#[must_use]
pub const fn shard_has_checksum(schema: u64) -> bool {
    schema > 1
}

/// Migrates the first line of a shard. A key that is missing or has the wrong type is left for the reader to report.
///
/// # Errors
/// Says why the line is not the header of a shard that this build can read.
pub fn shard_header(line: &[u8], renames_of: RenamesOf<'_>) -> Result<Vec<u8>, String> {
    let original: Value = serde_json::from_slice(line).map_err(|error| error.to_string())?;
    let schema = schema_of(&original, SHARD_SCHEMA)?;
    let mut header = original.clone();
    let renames = renames_of(header["sweep"]["scenario"]["protocol"].as_str().unwrap_or_default());
    migrate_scenario(&mut header, schema, renames);
    if let Some(sums) = header.get_mut("sums").filter(|sums| sums.is_object()) {
        if schema < 4 {
            add_missing_ending(sums);
        }
        name_faults(sums);
        rename(sums, renames);
    }
    header["schema"] = SHARD_SCHEMA.into();
    if header == original {
        return Ok(line.to_vec());
    }
    let mut line = Vec::new();
    let mut serializer = serde_json::Serializer::with_formatter(&mut line, WideIntegers);
    header.serialize(&mut serializer).map_err(|error| error.to_string())?;
    Ok(line)
}

fn migrate_scenario(header: &mut Value, schema: u64, renames: Renames) {
    let Some(stored) = header["sweep"]["text"].as_str() else { return };
    // The last builds that wrote shards of schemas 2 to 5 wrote saved failures of schemas 4 to 7.
    let failure_schema = schema.max(2) + 2;
    // The first release with schema 6 had the third kernel, and did not record its version of `swarm: all`.
    let is_third_kernel = schema == 6 && header["swarm_version"].is_null();
    let kernel = defaults::kernel(failure_schema).or_else(|| is_third_kernel.then_some(3));
    let mut document = Document::new(stored);
    defaults::restore(&mut document, failure_schema);
    let text = finish(document, kernel, &|_| renames);
    let has_changed = text != stored;
    if schema < 7 {
        let mut lenient = Document::new(&text);
        defaults::accept_as_it_ran(&mut lenient);
        header["lenient_text"] = lenient.into_text().into();
    }
    if has_changed {
        header["sweep"]["text"] = text.into();
        // The hash of a cell's text no longer applies.
        if let Some(hash) = header.pointer_mut("/sweep/cell/text") {
            *hash = Value::Null;
        }
    }
    if let Some(Value::Array(overrides)) = header.pointer_mut("/sweep/scenario/overrides") {
        let is_version = |given: &&str| {
            ["config.kernel=", "swarm.version="].iter().any(|key| given.starts_with(key))
        };
        let kept = overrides.iter().filter_map(Value::as_str).filter(|it| !is_version(it));
        *overrides = kept.map(|given| names::assignment(given, renames).into()).collect();
    }
}

/// Up to schema 6, faults were counted by position, and three kinds were counted as others.
fn name_faults(sums: &mut Value) {
    const POSITIONS: &str = "partition cut clog link crash restart upgrade pause resume start leave clock_jump clock_stops \
        disk_fails disk_full disk_slow disk_corruption disk_wipe buggify byzantine heal drop delay copy";
    const COUNTED_AS: [(&str, &str); 3] =
        [("kill", "crash"), ("disk_stalls", "disk_slow"), ("break_connections", "cut")];
    let Value::Array(counts) = &sums["totals"]["faults"] else { return };
    let named = Value::from_iter(POSITIONS.split(' ').zip(counts.iter().cloned()));
    let uncounted = COUNTED_AS.iter().filter(|(_, other)| named[other] != 0);
    sums["uncounted_faults"] = uncounted.map(|(kind, _)| *kind).collect();
    sums["totals"]["faults"] = named;
}

/// Replaces the former names of properties, coverage points and faults.
fn rename(sums: &mut Value, protocol: Renames) {
    const BY_PROPERTY: [&str; 7] = [
        "/judged",
        "/failures",
        "/undecided",
        "/undecided_kinds",
        "/evidence/verified",
        "/unchecked/reasons",
        "/unchecked/held_under_faults",
    ];
    for pointer in BY_PROPERTY {
        names::in_json(sums.pointer_mut(pointer), protocol, NameKind::Property);
    }
    names::in_json(sums.get_mut("reached"), protocol, NameKind::Point);
    for pair in items(sums.pointer_mut("/totals/reached")) {
        names::in_json(pair.get_mut(0), protocol, NameKind::Point);
    }
    for interval in items(sums.pointer_mut("/over_time/intervals")) {
        names::in_json(interval.get_mut("faulty_ns"), KEYS, NameKind::Setting);
    }
}

fn items(array: Option<&mut Value>) -> impl Iterator<Item = &mut Value> {
    array.and_then(Value::as_array_mut).into_iter().flatten()
}

/// Converts the totals of runs that had no ending, and whose checkers counted nothing.
fn add_missing_ending(sums: &mut Value) {
    sums["runs_without_ending"] = sums["ran"].clone();
    if let Value::Object(reasons) = &sums["unchecked_reasons"] {
        // These reasons do not say how many runs gave them.
        let reasons = reasons.iter().map(|(property, text)| {
            let group =
                json!({ "kind": "nothing_to_check", "runs": 0, "seed": null, "text": text });
            (property.clone(), json!([group]))
        });
        sums["unchecked"] = json!({
            "reasons": Value::from_iter(reasons),
            "held_under_faults": [], "faulty_runs": 0, "violated_faulty_runs": 0,
        });
    }

    let Value::Object(recovery) = &sums["evidence"]["recovery"] else { return };
    let mut groups = recovery.get("groups").and_then(Value::as_array).into_iter().flatten();
    let has_stopped = groups.any(|group| group["stalled"] != 0)
        || recovery
            .get("stopped_kinds")
            .and_then(Value::as_object)
            .is_some_and(|it| !it.is_empty());
    // These are lower bounds, because such a shard only says whether anything was written and read.
    let requests = &sums["evidence"]["requests"];
    let tried = |key| u64::from(requests[key] == "tried" || requests[key] == "achieved");
    let achieved = |key| u64::from(requests[key] == "achieved");
    let verified = json!({
        "writes": tried("writes"), "acknowledged_writes": achieved("writes"),
        "reads": tried("reads"), "observed_writes": achieved("reads"),
        "other_replies": u64::from(requests["has_other"] == true),
    });
    sums["evidence"]["overall"] = json!({ "verified": verified, "has_stopped": has_stopped });
}

/// Writes a total of nanoseconds as an integer again. A [`Value`] holds one above 2^64 as the nearest float.
struct WideIntegers;

impl Formatter for WideIntegers {
    fn write_f64<W: ?Sized + io::Write>(&mut self, writer: &mut W, value: f64) -> io::Result<()> {
        match value >= u64::MAX as f64 {
            true => write!(writer, "{value:.0}"),
            false => CompactFormatter.write_f64(writer, value),
        }
    }
}
