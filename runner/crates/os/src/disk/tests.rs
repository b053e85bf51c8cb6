//! Tests what survives a power cut, a kill and a failed sync. The conformance tests in `sim-linux` cover what a running
//! program sees.

mod defaults;
#[cfg(target_os = "linux")]
mod real_disk;
#[cfg(target_os = "linux")]
mod real_ext4;
mod rig;

use sim_core::internal::rng::RngKey;

use self::rig::Call::*;
use self::rig::{Call, Rig};
use super::CrashModel::{self, Ext4, Ext4Strict, Posix};
use crate::{Errno, InodeId, ResourceLimit};

/// Returns every state that a power cut can leave after `calls`, if `synced` was made durable before them.
fn states(model: CrashModel, synced: &[Call], calls: &[Call]) -> Vec<String> {
    let mut rig = Rig::new(model);
    rig.run(&[synced, &[SyncAll], calls].concat());
    rig.crash_states()
}

#[test]
fn only_ext4_keeps_names_in_order() {
    let (old, calls) = ([Append("a", "1"), Append("b", "2")], [Rename("a", "c"), Remove("b")]);
    assert_eq!(states(Ext4Strict, &old, &calls), ["a=1 b=2", "b=2 c=1", "c=1"]);
    assert_eq!(states(Posix, &old, &calls), ["a=1", "a=1 b=2", "b=2 c=1", "c=1"]);
}

#[test]
fn only_ext4_syncs_the_name_with_a_new_file() {
    let calls = [Append("a", "1"), SyncData("a")];
    assert_eq!(states(Ext4Strict, &[], &calls), ["a=1"]);
    assert_eq!(states(Posix, &[], &calls), ["", "a=1"]);
}

#[test]
fn a_sync_commits_the_journal_only_up_to_its_own_inode() {
    let old = [Append("a", "1"), Append("log", "x")];
    let after = |write| states(Ext4Strict, &old, &[Rename("a", "b"), write, SyncData("log")]);
    assert_eq!(after(Write("log", 0, "y")), ["a=1 log=y", "b=1 log=y"]);
    assert_eq!(after(Append("log", "y")), ["b=1 log=xy"]);
}

#[test]
fn under_posix_each_directory_needs_its_own_sync() {
    let calls = [MakeDirectory("d"), Append("d/a", ""), Append("b", ""), Sync("d")];
    assert_eq!(states(Posix, &[], &calls), ["b= d/ d/a=", "d/ d/a="]);
    assert_eq!(states(Ext4Strict, &[], &calls), ["b= d/ d/a="]);
}

#[test]
fn a_sync_of_a_directory_covers_its_permissions() {
    for model in [Ext4, Ext4Strict, Posix] {
        let mut rig = Rig::new(model);
        rig.run(&[MakeDirectory("d")]);
        let directory = rig.machine.fs().resolve(InodeId::ROOT, "d", true).unwrap();
        rig.machine.fs().set_permissions(directory, 0o700).unwrap();
        rig.run(&[Sync("d")]);
        assert_eq!(rig.disk.state().cache.durable.inodes[&directory].attributes.permissions, 0o700);
    }
}

#[test]
fn a_synchronous_write_covers_only_its_pages() {
    let calls = [Write("a", 0, "2"), WriteSynced("a", 5_000, "3")];
    assert_eq!(states(Ext4Strict, &[Append("a", "1")], &calls), ["a=1<4999>3", "a=2<4999>3"]);
}

#[test]
fn a_synchronous_write_does_not_commit_an_append_to_another_page() {
    let calls = [MakeDirectory("d"), Write("a", 9_000, "2"), WriteSynced("a", 0, "3")];
    assert!(states(Ext4Strict, &[Append("a", "1")], &calls).contains(&"a=3".into()));
}

#[test]
fn a_delayed_allocation_commits_the_lengths_of_other_files() {
    let calls = [Append("b", "1"), Append("a", "2"), Sync("a"), Append("a", "3"), SyncData("b")];
    assert_eq!(states(Ext4Strict, &[], &calls), ["a=2 b=1", "a=23 b=1", "a=2<1> b=1"]);
}

#[test]
fn replacing_a_file_with_a_second_link_is_atomic() {
    let old = [Append("a", "1"), Link("a", "b"), Append("c", "2")];
    for model in [Ext4, Ext4Strict, Posix] {
        assert_eq!(states(model, &old, &[Rename("c", "a")]), ["a=1 b=1 c=2", "a=2 b=1"]);
    }
}

#[test]
fn a_crash_between_renames_leaves_one_name() {
    let calls = [Rename("a", "b"), Rename("b", "c")];
    assert_eq!(states(Posix, &[Append("a", "1")], &calls), ["a=1", "b=1", "c=1"]);
}

#[test]
fn an_append_leaves_zeros_only_after_a_commit() {
    let old = [Append("a", "1"), Append("b", "")];
    let calls = [Append("a", "2"), Append("b", "3"), Sync("b")];
    assert_eq!(states(Ext4Strict, &old, &calls[..1]), ["a=1 b=", "a=12 b="]);
    assert_eq!(states(Ext4Strict, &old, &calls), ["a=1 b=3", "a=12 b=3", "a=1<1> b=3"]);
}

#[test]
fn an_overwrite_can_survive_without_an_earlier_append_to_its_sector() {
    let calls = [Append("a", "2"), Write("a", 0, "3")];
    assert_eq!(states(Ext4Strict, &[Append("a", "1")], &calls), ["a=1", "a=12", "a=3", "a=32"]);
}

#[test]
fn ext4_does_not_mix_data_from_before_and_after_a_truncation() {
    let old = [Append("a", "111")];
    assert_eq!(
        states(Ext4Strict, &old, &[Truncate("a", 0), Append("a", "2")]),
        ["a=", "a=111", "a=2"]
    );
    let calls = [Write("a", 0, "222"), Truncate("a", 1), MakeDirectory("d"), Sync(".")];
    assert_eq!(states(Ext4Strict, &old, &calls), ["a=1 d/", "a=2 d/"]);
}

#[test]
fn a_failed_sync_leaves_clean_pages_that_are_not_on_the_disk() {
    let mut rig = Rig::new(Ext4Strict);
    rig.run(&[Append("a", "11"), SyncAll, Write("a", 0, "2")]);
    let other = rig.open("a").unwrap();
    rig.fails = true;
    assert_eq!(rig.call(Sync("a")), Err(Errno::Io.into()));
    rig.fails = false;
    for expected in [Err(Errno::Io.into()), Ok(())] {
        let ticket = rig.machine.sync(other).unwrap();
        assert_eq!(rig.finish(ticket), expected, "each open file gets the error once");
    }
    rig.kill();
    assert_eq!(rig.tree(), "a=21");
    assert_eq!(rig.crash_states(), ["a=11"]);
    rig.run(&[Write("a", 1, "3"), Sync("a")]);
    assert_eq!(rig.crash_states(), ["a=23"]);
}

#[test]
fn a_sync_covers_what_a_killed_process_left() {
    let mut rig = Rig::new(Ext4Strict);
    rig.run(&[Append("a", "1")]);
    rig.kill();
    assert_eq!(rig.crash_states(), ["", "a=", "a=1"]);
    rig.run(&[SyncData("a")]);
    assert_eq!(rig.crash_states(), ["a=1"]);
}

#[test]
fn a_deleted_file_does_not_stay_unsynced() {
    for model in [Ext4, Ext4Strict, Posix] {
        let mut rig = Rig::new(model);
        rig.run(&[Append("a", "1"), Truncate("a", 9), Remove("a")]);
        assert_ne!(rig.disk.state().unsynced_bytes(), 0);
        rig.run(&[Sync(".")]);
        assert_eq!(rig.disk.state().unsynced_bytes(), 0);
        assert!(rig.disk.state().cache.durable.inodes.is_empty());
    }
}

#[test]
fn a_write_to_a_replaced_file_does_not_reach_its_successor() {
    let mut rig = Rig::new(Ext4Strict);
    let old = rig.open("a").unwrap();
    rig.run(&[Append("b", "new"), Rename("b", "a")]);
    rig.machine.write(old, b"late").unwrap();
    rig.run(&[SyncAll]);
    assert_eq!(rig.crash_states(), ["a=new"]);
}

#[test]
fn metadata_and_holes_survive_a_restart() {
    let mut rig = Rig::new(Ext4Strict);
    rig.run(&[Append("a", "1"), Truncate("a", 1 << 30), Write("a", 1 << 29, "2")]);
    let fs = rig.machine.fs();
    let file = fs.resolve(InodeId::ROOT, "a", true).unwrap();
    fs.create_symlink(InodeId::ROOT, "link", "a").unwrap();
    fs.set_permissions(file, 0o700).unwrap();
    let before = fs.metadata(file);
    rig.run(&[SyncAll]);
    rig.crash(RngKey::new(0));
    let fs = rig.machine.fs();
    assert_eq!(fs.resolve(InodeId::ROOT, "link", true), Ok(file));
    assert_eq!((fs.metadata(file), fs.allocated(file)), (before, 2 * 4_096));
    assert_eq!(fs.read(file, (1 << 29) - 1, 3).unwrap(), b"\x002\0");
    assert_eq!(fs.truncate(file, 1 << 44), Err(Errno::FBig.into()));
    assert_eq!(fs.read(file, 0, usize::MAX), Err(ResourceLimit::ReadBytes.into()));
}

#[test]
fn a_server_may_read_more_than_a_program() {
    let mut rig = Rig::new(Ext4Strict);
    rig.run(&[Append("log", "\0"), Truncate("log", 1_600)]);
    rig.machine.charge(ResourceLimit::ReadBytes, ResourceLimit::ReadBytes.maximum() - 100).unwrap();
    let fs = rig.machine.fs();
    fs.equip_for_server();
    let log = fs.resolve(InodeId::ROOT, "log", true).unwrap();
    assert_eq!(fs.read(log, 0, 1_600), Ok(vec![0; 1_600]));
    assert_eq!(fs.read(log, 0, 1), Err(ResourceLimit::ReadBytes.into()));
}

#[test]
fn a_kill_loses_nothing_and_neither_does_a_crash_after_a_sync() {
    for (seed, model) in (0..90).zip([Ext4, Ext4Strict, Posix].into_iter().cycle()) {
        let (mut rig, mut draw) = (Rig::new(model), RngKey::new(seed).draw());
        for round in 0..4 {
            rig.run_random(25, &mut draw);
            rig.crash(RngKey::new(seed).about(round));
            rig.run_random(25, &mut draw);
            let before = rig.tree();
            rig.kill();
            assert_eq!(rig.tree(), before, "seed {seed}");
            rig.run(&[SyncAll]);
            assert_eq!(rig.disk.state().unsynced_bytes(), 0, "seed {seed}");
            assert_eq!(rig.crash_states(), [before], "seed {seed}");
        }
    }
}
