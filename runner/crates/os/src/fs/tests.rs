//! Tests how files are stored on the disk and recovered after a restart. Behaviour that is visible to programs is
//! tested separately, by the conformance tests in `sim-linux`, which compare it with a real kernel.

use sim_core::files::RecoveredFiles;
use sim_core::rng::RngKey;

use super::*;
use crate::Effect;

const EXT4: FileSystemSettings =
    FileSystemSettings { sync_covers_names: true, stores_directories: true, is_limited: true };

fn mounted(files: &RecoveredFiles, settings: FileSystemSettings) -> FileSystem {
    let write = |(file, bytes): (&str, &[u8])| FileOperation::Write {
        file: file.into(),
        at: 0,
        bytes: bytes.into(),
    };
    let mut fs = FileSystem::new(Arc::new(EmptyImage), settings);
    fs.mount(&files.iter().map(write).collect::<Vec<_>>()).unwrap();
    fs
}

fn put(fs: &mut FileSystem, path: &str, text: &str) -> Result<InodeId> {
    let options = OpenOptions { create: Some(0o644), truncate: true, ..OpenOptions::default() };
    let ino = fs.open(InodeId::ROOT, path, options)?;
    fs.write(ino, 0, text.as_bytes()).map(|()| ino)
}

fn rename(fs: &mut FileSystem, from: &str, to: &str) -> Result<()> {
    fs.rename((InodeId::ROOT, from), (InodeId::ROOT, to), true)
}

fn calls(fs: &mut FileSystem) -> Vec<FileOperation> {
    let call = |effect| match effect {
        Effect::Disk(call) => call,
        other => panic!("{other:?} is not a call of the disk"),
    };
    fs.journal.effects.drain(..).map(call).collect()
}

fn described(fs: &mut FileSystem) -> Vec<String> {
    calls(fs).iter().map(|call| format!("{call:?}")).collect()
}

/// Lists a directory recursively, with the contents and link count of each file.
fn tree(fs: &mut FileSystem, directory: InodeId) -> Vec<String> {
    let mut lines = Vec::new();
    for DirEntry { name, kind, number } in fs.list(directory).unwrap().split_off(2) {
        let ino = InodeId(number);
        if kind == FileKind::Directory {
            lines.push(format!("{name}/"));
            lines.extend(tree(fs, ino).iter().map(|line| format!("{name}/{line}")));
        } else {
            let text = String::from_utf8(fs.read(ino, 0, 100).unwrap()).unwrap();
            lines.push(format!("{name}={text} x{}", fs.metadata(ino).links));
        }
    }
    lines
}

#[test]
fn the_setting_decides_whether_a_sync_covers_the_name() {
    let posix = FileSystemSettings { sync_covers_names: false, ..EXT4 };
    for (settings, expected) in [(EXT4, &["fsync a", "fsync directory"][..]), (posix, &["fsync a"])]
    {
        let mut fs = mounted(&RecoveredFiles::default(), settings);
        let file = put(&mut fs, "a", "1").unwrap();
        calls(&mut fs);
        fs.sync(file).unwrap();
        assert_eq!(described(&mut fs), expected);
        fs.sync(InodeId::ROOT).unwrap();
        assert_eq!(described(&mut fs), ["fsync directory"]);
    }
}

#[test]
fn links_and_renames_are_atomic_on_the_disk() {
    let mut fs = mounted(&RecoveredFiles::default(), EXT4);
    fs.create_directory(InodeId::ROOT, "d", 0o755).unwrap();
    let file = put(&mut fs, "d/a", "1").unwrap();
    put(&mut fs, "d/b", "2").unwrap();
    calls(&mut fs);
    rename(&mut fs, "d", "e").unwrap();
    assert_eq!(described(&mut fs), ["rename d/ to e/ // d/"]);
    rename(&mut fs, "e/a", "e/b").unwrap();
    assert_eq!(described(&mut fs), ["rename d/a to d/b"]);
    fs.link(file, InodeId::ROOT, "c").unwrap();
    assert_eq!(described(&mut fs), ["rename d/b to d/b // c"]);
}

#[test]
fn a_write_to_a_replaced_file_does_not_reach_its_successor() {
    let mut fs = mounted(&RecoveredFiles::default(), EXT4);
    let old = put(&mut fs, "log", "old").unwrap();
    fs.retain(old);
    put(&mut fs, "log.new", "new").unwrap();
    rename(&mut fs, "log.new", "log").unwrap();
    calls(&mut fs);
    fs.write(old, 0, b"late").unwrap();
    assert_eq!(calls(&mut fs), []);
    assert_eq!(tree(&mut fs, InodeId::ROOT), ["log=new x1"]);
    fs.release(old);
    assert_eq!((fs.disk_usage.bytes, fs.disk_usage.entries), (3, 1));
}

#[test]
fn a_hole_takes_no_space_before_or_after_a_restart() {
    let mut fs = mounted(&RecoveredFiles::default(), EXT4);
    let file = put(&mut fs, "a", "1").unwrap();
    fs.truncate(file, 1 << 30).unwrap();
    fs.write(file, 1 << 29, b"2").unwrap();
    let mut restarted = FileSystem::new(Arc::new(EmptyImage), EXT4);
    restarted.mount(&calls(&mut fs)).unwrap();
    for mut fs in [fs, restarted] {
        let file = fs.resolve(InodeId::ROOT, "a", true).unwrap();
        assert_eq!((fs.metadata(file).length, fs.disk_usage.bytes), (1 << 30, 2 * 4_096));
        assert_eq!(fs.read(file, (1 << 29) - 1, 3).unwrap(), b"\x002\0");
        assert_eq!(fs.truncate(file, 1 << 44), Err(Errno::FBig.into()));
        assert_eq!(fs.read(file, 0, usize::MAX), Err(ResourceLimit::ReadBytes.into()));
    }
}

#[test]
fn a_directory_that_a_crash_lost_is_stored_when_its_last_file_goes() {
    let mut files = RecoveredFiles::default();
    files.apply(&FileOperation::Write { file: "d/a".into(), at: 0, bytes: Vec::new() });
    let mut fs = mounted(&files, EXT4);
    assert_eq!(calls(&mut fs), []);
    fs.remove_file(InodeId::ROOT, "d/a").unwrap();
    rename(&mut fs, "d", "e").unwrap();
    assert_eq!(described(&mut fs), ["d/ at 0: 0 bytes", "remove d/a", "rename d/ to e/"]);
}

/// Applies a random file system operation, ignoring ordinary errors.
fn operate(fs: &mut FileSystem, key: RngKey) {
    let mut draw = key.draw();
    let mut path = || {
        let depth = 1 + draw.below(5) / 3 + draw.below(5) / 4;
        let names = (0..depth).map(|_| ["a", "b", "c"][index(draw.below(3))]);
        names.collect::<Vec<_>>().join("/")
    };
    let (one, other) = (path(), path());
    let result = match draw.below(8) {
        0 => put(fs, &one, &draw.below(100).to_string()).map(drop),
        1 | 2 => fs.create_directory(InodeId::ROOT, &one, 0o755),
        3 => fs.remove_file(InodeId::ROOT, &one),
        4 => fs.remove_directory(InodeId::ROOT, &one),
        5 => fs
            .resolve(InodeId::ROOT, &one, true)
            .and_then(|ino| fs.link(ino, InodeId::ROOT, &other)),
        _ => rename(fs, &one, &other),
    };
    assert!(!matches!(result, Err(crate::Error::Limit(_))));
}

#[test]
fn a_restart_finds_the_tree_that_was_stored() {
    for seed in 0..200 {
        let mut files = RecoveredFiles::default();
        let mut fs = mounted(&files, EXT4);
        for round in 0..6 {
            (0..30).for_each(|step| operate(&mut fs, RngKey::new(seed).about_both(round, step)));
            calls(&mut fs).iter().for_each(|call| files.apply(call));
            let before = tree(&mut fs, InodeId::ROOT);
            fs = mounted(&files, EXT4);
            assert_eq!(tree(&mut fs, InodeId::ROOT), before, "seed {seed}, round {round}");
            assert_eq!(calls(&mut fs), [], "an intact disk needs no repair");
        }
    }
}

#[test]
fn a_disk_that_lost_changes_is_repaired_once() {
    for seed in 0..500 {
        let (mut files, mut losses) = (RecoveredFiles::default(), RngKey::new(seed).draw());
        let mut fs = mounted(&files, EXT4);
        (0..80).for_each(|step| operate(&mut fs, RngKey::new(seed).about(step)));
        calls(&mut fs).iter().filter(|_| losses.below(4) > 0).for_each(|call| files.apply(call));
        let mut damaged = mounted(&files, EXT4);
        calls(&mut damaged).iter().for_each(|call| files.apply(call));
        let mut repaired = mounted(&files, EXT4);
        assert_eq!(
            tree(&mut repaired, InodeId::ROOT),
            tree(&mut damaged, InodeId::ROOT),
            "seed {seed}"
        );
        assert_eq!(calls(&mut repaired), [], "seed {seed}");
    }
}
