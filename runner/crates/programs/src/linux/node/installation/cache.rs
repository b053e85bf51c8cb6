//! Keeps installations between commands.
//!
//! An installation follows from the build of `sim`, the processor, the launch plans and the host's files. The first three
//! are the key of an entry. Which files matter is only known afterwards, so an entry lists every lookup with its answer,
//! and is only used if all answers are still the same.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, LazyLock};
use std::{env, fs};

use serde::{Deserialize, Serialize};
use sim_core::internal::hash::content;
use sim_linux::HostLookups;
use sim_os::{SharedVolume, Snapshot};

use super::{ConfigError, InstalledDisks, LaunchPlan};
use crate::common::cache::DiskCache;

const SUFFIX: &str = ".sim-installation";

/// The first line of an entry. The disks and the shared volumes follow it.
#[derive(Serialize, Deserialize)]
struct Header {
    /// The entries, listings and contents that each node has looked up.
    lookups: Vec<[BTreeMap<String, u64>; 3]>,
    inputs: BTreeSet<PathBuf>,
}

/// Loads an installation from the user's cache, or else installs it and adds it to the cache.
pub(super) fn load_or_install(
    plans: &[Arc<LaunchPlan>],
    install: impl FnOnce() -> Result<InstalledDisks, ConfigError>,
) -> Result<InstalledDisks, ConfigError> {
    // An entry has neither the logs that a listener wants nor the output of an SDK.
    // The key and the disks of a cache entry would hold the secrets, and CI uploads the cache.
    if sim_probe::installation_listener().is_some() || plans[0].cluster.has_secrets {
        return install();
    }
    let Some((cache, key)) = DiskCache::of_user(SUFFIX).zip(key(plans)) else { return install() };
    if let Some(installed) = cache.load(key.as_bytes()).and_then(|entry| decode(plans, &entry)) {
        return Ok(installed);
    }
    plans.iter().for_each(|plan| plan.image.record_lookups());
    let installed = install();
    let lookups: Vec<_> = plans.iter().map(|plan| plan.image.take_lookups()).collect();
    // If a file was edited meanwhile, the installation may have seen both versions.
    if let Ok(installed) = &installed
        && installed.ambiguous_line.is_none()
        && !installed.assertions.has_output
        && plans.iter().zip(&lookups).all(|(plan, lookups)| plan.image.is_unchanged(lookups))
        && let Some(entry) = encode(installed, lookups)
    {
        cache.store(key.as_bytes(), &entry);
    }
    installed
}

fn key(plans: &[Arc<LaunchPlan>]) -> Option<String> {
    // A copy of `sim` is the same build. CI often restores the cache beside one that it has just unpacked.
    static BUILD: LazyLock<Option<u64>> =
        LazyLock::new(|| fs::read("/proc/self/exe").ok().map(|file| content(&file)));
    let build = (*BUILD)?;
    let processors = fs::read_to_string("/proc/cpuinfo").ok()?;
    let features = processors.lines().find(|line| line.starts_with("flags"))?;
    // `Debug` covers every field that a plan will ever have, but may abbreviate the bytes of a write.
    let files: Vec<u64> = plans.iter().map(|plan| content(&plan.files)).collect();
    Some(format!("{:?}", (build, features, env::current_dir().ok()?, plans, files)))
}

fn encode(installed: &InstalledDisks, lookups: Vec<HostLookups>) -> Option<Vec<u8>> {
    let lookups = lookups.into_iter().map(|it| [it.entries, it.listings, it.contents]).collect();
    let mut entry =
        serde_json::to_vec(&Header { lookups, inputs: installed.inputs.clone() }).ok()?;
    entry.push(b'\n');
    installed.disks.iter().for_each(|disk| disk.encode(&mut entry));
    installed.volumes.iter().for_each(|volume| volume.encode(&mut entry));
    Some(entry)
}

/// Returns `None` if the entry is outdated.
fn decode(plans: &[Arc<LaunchPlan>], entry: &[u8]) -> Option<InstalledDisks> {
    let (header, mut rest) = entry.split_at(entry.iter().position(|byte| *byte == b'\n')? + 1);
    let Header { lookups, inputs } = serde_json::from_slice(header).ok()?;
    let disks = plans.iter().zip(lookups).map(|(plan, answers)| {
        let mut lookups = HostLookups::default();
        [lookups.entries, lookups.listings, lookups.contents] = answers;
        plan.image.is_unchanged(&lookups).then(|| Snapshot::decode(&mut rest))?
    });
    let disks = disks.collect::<Option<_>>()?;
    let volumes = (0..plans[0].cluster.volumes).map(|_| SharedVolume::decode(&mut rest));
    let volumes = volumes.collect::<Option<_>>()?;
    Some(InstalledDisks { disks, volumes, inputs, ..InstalledDisks::default() })
}
