//! Compares the model with the host's ext4, mounted with its default options.

use std::fs;
use std::io::{self, Write as _};
use std::ops::Range;

use sim_core::internal::rng::RngKey;

use super::defaults::{COMMITS, KEPT, LOST, OLD, WRITTEN_BACK};
use super::real_disk::RealDisk;
use super::rig::{Call, Rig};
use crate::CrashModel::{self, Ext4, Ext4Strict};

fn is_possible(model: CrashModel, calls: &[Call], state: &str) -> bool {
    [false, true].into_iter().any(|is_device_fast| {
        let mut rig = Rig::new(model);
        rig.is_device_fast = is_device_fast;
        rig.run(calls);
        rig.crash_states().iter().any(|it| it == state)
    })
}

/// Cuts the power after random calls and an `ending`. At least `least_lossy` of the cuts must lose something.
fn compare(
    models: &[CrashModel],
    seeds: Range<u64>,
    ending: &[Call],
    least_lossy: u64,
) -> io::Result<()> {
    let Some(disk) = RealDisk::new()? else { return Ok(()) };
    let (mut lossy, mut impossible) = (0, Vec::new());
    for seed in seeds {
        let (mut rig, mut draw) = (Rig::new(Ext4), RngKey::new(seed).draw());
        let synced = rig.run_random(5, &mut draw);
        let unsynced = rig.run_random(3 + draw.below(8) as usize, &mut draw);
        let calls = [&synced[..], &[Call::SyncAll], &unsynced, ending].concat();
        let [before, after] = disk.cut_after(&calls)?;
        assert_eq!(before, rig.tree(), "before the cut: {calls:?}");
        lossy += u64::from(after != before);
        for &model in models {
            if !is_possible(model, &calls, &after) {
                impossible.push(format!("{model:?}, seed {seed}: {calls:?} left {after}"));
            }
        }
    }
    writeln!(io::stderr(), "{lossy} cuts after {ending:?} lost something")?;
    assert!(impossible.is_empty(), "{}", impossible.join("\n"));
    assert!(lossy >= least_lossy);
    Ok(())
}

/// Each case must leave its state in one of the `attempts`.
fn check_cases(cases: &[(&[Call], &str)], attempts: usize) -> io::Result<()> {
    let Some(disk) = RealDisk::new()? else { return Ok(()) };
    for (calls, state) in cases {
        let mut states = Vec::new();
        while states.last().is_none_or(|last| last != state) {
            assert!(states.len() < attempts, "{calls:?} left {states:?} instead of {state:?}");
            let [_, after] = disk.cut_after(&[OLD, &[Call::SyncAll], calls].concat())?;
            states.push(after);
        }
    }
    Ok(())
}

#[test]
#[ignore = "mounts an ext4 image, which needs root"]
fn the_models_can_produce_every_state_that_ext4_leaves() -> io::Result<()> {
    compare(&[Ext4, Ext4Strict], 0..300, &[], 151)
}

#[test]
#[ignore = "mounts an ext4 image, which needs root"]
fn the_model_can_produce_every_state_that_periodic_commits_leave() -> io::Result<()> {
    // The strict model has no timers, so it lacks the zeros that a periodic commit leaves in place of an append.
    compare(&[Ext4], 300..320, &[COMMITS], 1)
}

#[test]
#[ignore = "mounts an ext4 image, which needs root"]
fn ext4_keeps_what_a_rule_covers_and_loses_the_rest() -> io::Result<()> {
    check_cases(KEPT, 1)?;
    // These only show that a loss is possible. Linux may write the data back at any time, as it does on a busy host.
    check_cases(LOST, 3)
}

#[test]
#[ignore = "mounts an ext4 image, which needs root"]
fn ext4_writes_expired_files_back() -> io::Result<()> {
    // This setting applies to the whole host, so wait for longer instead of changing it to its default.
    let setting = fs::read_to_string("/proc/sys/vm/dirty_expire_centisecs")?;
    let expiry = setting.trim().parse::<u64>().map_err(io::Error::other)? / 100;
    let (calls, state) = WRITTEN_BACK;
    check_cases(&[(&[calls, &[Call::Wait(expiry.saturating_sub(30))]].concat(), state)], 1)
}
