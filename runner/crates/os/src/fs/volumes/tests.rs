use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng as _, SeedableRng as _};

use super::*;
use crate::{
    BuiltinFsEntry, CrashModel, Disk, EmptyImage, FileKind, FileSystemSettings, LockMode,
    LockOwner, Machine, MountMode, OpenFlags, OpenOptions, RecordLock,
};

const ROOT: InodeId = InodeId::ROOT;

/// Boots a machine that has the volume's directory `source` at `/v`. The volume begins with the directory `/d`.
fn boot(volume: &SharedVolume, source: &str, is_read_only: bool) -> FileSystem {
    let disk = Disk::with_files(None, Vec::new());
    boot_on(volume, ("a machine", &disk, CrashModel::Ext4), source, is_read_only)
}

pub(super) fn boot_on(
    volume: &SharedVolume,
    (name, disk, model): (&str, &Disk, CrashModel),
    source: &str,
    is_read_only: bool,
) -> FileSystem {
    let settings = FileSystemSettings { model, stores_directories: true, is_limited: true };
    let mut fs = FileSystem::new(Arc::new(EmptyImage), settings);
    fs.install("v", BuiltinFsEntry::Directory).unwrap();
    fs.mount_disk(disk).unwrap();
    let directory = LayerEntry {
        number: 0,
        kind: LayerKind::Directory,
        permissions: 0o755,
        owner: Owner::ROOT,
        modified: 0,
        mode: MountMode::Writable,
    };
    let view = VolumeView::new(volume, vec![("", &directory), ("/d", &directory)], String::new());
    let (target, source) = ("/v".into(), source.into());
    let mount = VolumeMount::Shared { target, volume: volume.number(), source, is_read_only };
    fs.mount_volumes(name, &[view], &[mount]).unwrap();
    fs
}

pub(super) fn create(fs: &mut FileSystem, path: &str) -> Result<InodeId> {
    let flags = OpenFlags { write: true, ..OpenFlags::default() };
    fs.open(ROOT, path, OpenOptions { flags, create: Some(0o644), ..OpenOptions::default() })
}

/// Lists each file below a directory, with its metadata and contents.
fn describe(fs: &mut FileSystem, path: &str) -> Vec<String> {
    let directory = fs.resolve(ROOT, path, false).unwrap();
    let mut lines = Vec::new();
    for entry in fs.list(directory).unwrap().into_iter().skip(2) {
        let (path, ino) = (format!("{path}/{}", entry.name), InodeId(entry.number));
        lines.push(format!("{path} {:?} {:?}", fs.metadata(ino), fs.read(ino, 0, 99).ok()));
        if entry.kind == FileKind::Directory {
            lines.extend(describe(fs, &path));
        }
    }
    lines
}

#[test]
fn all_machines_see_the_same_tree_after_random_calls_and_reboots() {
    let mut successes = 0;
    for seed in 0..30 {
        let (volume, mut random) = (SharedVolume::new(3), ChaCha8Rng::seed_from_u64(seed));
        let mut below = |count: u32| (random.next_u32() % count) as usize;
        let mut machines = [(); 3].map(|()| boot(&volume, "", false));
        let mut open = [None; 3];
        for date in 0..400 {
            let [one, other] = [(); 2].map(|()| {
                format!("/v/{}{}", ["", "d/", "a/"][below(3)], ["a", "b", "d"][below(3)])
            });
            // The last machine is often many changes behind.
            let (index, choice) = (below(21) / 10, below(11));
            let fs = &mut machines[index];
            fs.set_date(date);
            fs.apply_shared_changes().unwrap();
            let found = fs.resolve(ROOT, &one, false);
            let result = match choice {
                0 | 1 => create(fs, &one).and_then(|ino| fs.write(ino, date % 7, b"data")),
                2 => fs.create_directory(ROOT, &one, 0o700),
                3 => fs.rename((ROOT, &one), (ROOT, &other), true),
                4 => fs.remove_file(ROOT, &one).or_else(|_| fs.remove_directory(ROOT, &one)),
                5 => found.and_then(|ino| fs.link(ino, ROOT, &other)),
                6 => found.and_then(|ino| fs.truncate(ino, date % 5)),
                7 => found.and_then(|ino| fs.set_permissions(ino, date as u32)),
                8 => found.map(|ino| {
                    fs.retain(ino);
                    open[index].replace(ino).into_iter().for_each(|old| fs.release(old));
                }),
                9 => open[index].map_or(Ok(()), |ino| fs.write(ino, 2, b"late")),
                _ => {
                    (*fs, open[index]) = (boot(&volume, "", false), None);
                    Ok(())
                }
            };
            successes += u32::from(result.is_ok() && choice < 8);
        }
        let mut bytes = Vec::new();
        volume.encode(&mut bytes);
        let decoded = SharedVolume::decode(&mut &bytes[..]).unwrap();
        let expected = describe(&mut boot(&decoded.copy(), "", false), "/v");
        for fs in &mut machines {
            fs.apply_shared_changes().unwrap();
            assert_eq!(describe(fs, "/v"), expected, "seed {seed}");
        }
    }
    assert!(successes > 1_000, "{successes}");
}

#[test]
fn the_log_does_not_grow_with_time_even_if_a_machine_is_idle() {
    let volume = SharedVolume::new(0);
    let (mut writer, mut idle) = (boot(&volume, "", false), boot(&volume, "", false));
    let kept = create(&mut writer, "/v/kept").unwrap();
    create(&mut writer, "/v/old").unwrap();
    idle.apply_shared_changes().unwrap();
    writer.remove_file(ROOT, "/v/old").unwrap();
    for round in 0..1_000 {
        let path = format!("/v/{round}");
        let file = create(&mut writer, &path).unwrap();
        writer.retain(file);
        writer.write(file, 0, b"temporary").unwrap();
        match round % 2 {
            0 => writer.remove_file(ROOT, &path).unwrap(),
            _ => writer.rename((ROOT, &path), (ROOT, "/v/latest"), true).unwrap(),
        }
        writer.write(file, 0, b"late").unwrap();
        writer.release(file);
        writer.write(kept, 0, path.as_bytes()).unwrap();
        assert!(volume.changes().len() < 50, "round {round}");
    }
    idle.apply_shared_changes().unwrap();
    assert_eq!(describe(&mut idle, "/v"), describe(&mut writer, "/v"));
    assert!(Arc::ptr_eq(idle.contents(kept).unwrap(), writer.contents(kept).unwrap()));
    assert_eq!(idle.inodes.len(), writer.inodes.len());
}

#[test]
fn a_removed_file_is_shared_for_as_long_as_it_is_open() {
    let volume = SharedVolume::new(0);
    let (mut writer, mut reader) = (boot(&volume, "", false), boot(&volume, "", false));
    let file = create(&mut writer, "/v/file").unwrap();
    reader.apply_shared_changes().unwrap();
    reader.retain(file);
    writer.write(file, 0, b"last").unwrap();
    writer.remove_file(ROOT, "/v/file").unwrap();
    reader.apply_shared_changes().unwrap();
    assert_eq!(reader.read(file, 0, 9).unwrap(), b"last");
    drop(reader);
    assert!(volume.changes().iter().all(|(ino, _)| *ino != file));
}

#[test]
fn a_lock_is_in_use_until_it_is_released() {
    let volume = SharedVolume::new(0);
    let [(mut one, handle), (mut other, other_handle)] = [(); 2].map(|()| {
        let mut machine = Machine::new(boot(&volume, "", false), ChaCha8Rng::seed_from_u64(0));
        let options = OpenOptions { create: Some(0o644), ..OpenOptions::default() };
        let handle = machine.open(ROOT, "/v/file", options).unwrap();
        (machine, handle)
    });
    let (file, owner, mode) =
        (one.ino(handle).unwrap(), LockOwner::Process(1), LockMode::Exclusive);
    let range = |mode, start, end| RecordLock { owner, mode, start, end };
    let mut conflicts = || {
        other.query_lock(file, range(Some(mode), 0, 9));
        let when_asking = other.fs().take_volume_conflict();
        other.lock(other_handle, Some(mode)).unwrap();
        assert_eq!(other.fs().take_volume_conflict(), when_asking);
        other.lock(other_handle, None).unwrap();
        assert_eq!(other.fs().take_volume_conflict(), None);
        when_asking.is_some()
    };
    one.lock(handle, Some(mode)).unwrap();
    assert!(conflicts());
    one.lock(handle, None).unwrap();
    assert!(!conflicts());
    one.lock_range(file, range(Some(mode), 0, 9)).unwrap();
    one.lock_range(file, range(None, 0, 5)).unwrap();
    assert!(conflicts());
    one.lock_range(file, range(None, 5, 9)).unwrap();
    assert!(!conflicts());
    one.lock_range(file, range(Some(mode), 0, 9)).unwrap();
    one.drop_record_locks(file, owner);
    assert!(!conflicts());
}

#[test]
fn a_mount_has_its_own_path_parent_and_mode() {
    let volume = SharedVolume::new(0);
    let (mut writer, mut reader) = (boot(&volume, "", false), boot(&volume, "/d", true));
    create(&mut writer, "/v/upload").unwrap();
    writer.rename((ROOT, "/v/upload"), (ROOT, "/v/d/file"), true).unwrap();
    reader.apply_shared_changes().unwrap();
    let file = reader.resolve(ROOT, "/v/file", false).unwrap();
    assert_eq!(reader.path_of(file).as_deref(), Some("/v/file"));
    assert_eq!(reader.resolve(ROOT, "/v/..", false), Ok(ROOT));
    assert_eq!(create(&mut reader, "/v/file"), Err(Errno::RoFs.into()));
    assert_eq!(reader.remove_file(ROOT, "/v/file"), Err(Errno::RoFs.into()));
    assert_eq!(reader.rename((ROOT, "/v/file"), (ROOT, "/v/new"), true), Err(Errno::RoFs.into()));
    assert_eq!(reader.set_permissions(file, 0), Err(Errno::RoFs.into()));
    assert_eq!(writer.rename((ROOT, "/v/d"), (ROOT, "/d"), true), Err(Errno::XDev.into()));
    assert_eq!(writer.rename((ROOT, "/v"), (ROOT, "/w"), true), Err(Errno::Busy.into()));
}

#[test]
fn only_uses_at_the_same_time_conflict() {
    use VolumeUse::{Lock, Mapping, Open};
    for (first, second, conflict) in [
        (Open, Open, None),
        (Lock, Open, None),
        (Lock, Lock, Some(Lock)),
        (Mapping, Open, Some(Mapping)),
        (Open, Mapping, Some(Mapping)),
    ] {
        let volume = SharedVolume::new(0);
        let mut one = boot(&volume, "", false);
        let file = create(&mut one, "/v/file").unwrap();
        let mut other = boot(&volume, "", false);
        let mut try_use = || {
            other.retain(file);
            other.note_use(file, second);
            other.release(file);
            other.take_volume_conflict().map(|it| it.kind)
        };
        one.retain(file);
        one.note_use(file, first);
        assert_eq!(try_use(), conflict);
        one.release(file);
        assert_eq!(try_use(), None);
        one.retain(file);
        one.note_use(file, first);
        drop(one);
        assert_eq!(try_use(), None);
    }
}
