//! Compares the model with the host's ext4. A copy of a mounted image has what the kernel has written so far, as after a
//! power cut. This cannot show the reordering that a device's own cache adds.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use sim_core::rng::RngKey;

use super::rig::{Call, Rig, listing};
use crate::disk::CrashModel;

const SEQUENCES: u64 = 300;

/// The directory on which an image is mounted.
struct Mounted(PathBuf);

impl Mounted {
    fn new(image: &Path) -> io::Result<Self> {
        let directory = image.with_extension("mounted");
        fs::create_dir_all(&directory)?;
        // A commit by the timer could change the image while it is being copied.
        run(Command::new("mount")
            .args(["-t", "ext4", "-o", "loop,commit=600"])
            .arg(image)
            .arg(&directory))?;
        Ok(Self(directory))
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        run(Command::new("umount").arg(&self.0)).expect("no file on the image is open");
    }
}

fn run(command: &mut Command) -> io::Result<()> {
    let output = command.output()?;
    if output.status.success() {
        Ok(())
    } else {
        Err(io::Error::other(String::from_utf8_lossy(&output.stderr)))
    }
}

fn perform(root: &Path, call: Call) -> io::Result<()> {
    let at = |path| root.join(path);
    let open = |path, flags| {
        File::options().write(true).create(true).truncate(false).custom_flags(flags).open(at(path))
    };
    match call {
        Call::Append(path, text) => open(path, libc::O_APPEND)?.write_all(text.as_bytes()),
        Call::Write(path, offset, text) => open(path, 0)?.write_all_at(text.as_bytes(), offset),
        Call::WriteSynced(path, offset, text) => {
            open(path, libc::O_DSYNC)?.write_all_at(text.as_bytes(), offset)
        }
        Call::Truncate(path, length) => open(path, 0)?.set_len(length),
        Call::Rename(from, to) => fs::rename(at(from), at(to)),
        Call::Link(from, to) => fs::hard_link(at(from), at(to)),
        Call::Remove(path) => fs::remove_file(at(path)),
        Call::MakeDirectory(path) => fs::create_dir(at(path)),
        Call::RemoveDirectory(path) => fs::remove_dir(at(path)),
        Call::Sync(path) => File::open(at(path))?.sync_all(),
        Call::SyncData(path) => File::open(at(path))?.sync_data(),
        Call::SyncAll => run(Command::new("sync").arg("--file-system").arg(root)),
    }
}

/// Reads an image until it is the same twice. A busy host can write back pages at any time, and a read that overlaps
/// with that could see a later block without an earlier one, which no power cut would leave.
fn read_at_one_instant(image: &Path) -> io::Result<Vec<u8>> {
    let mut previous = fs::read(image)?;
    loop {
        match fs::read(image)? {
            current if current == previous => return Ok(current),
            current => previous = current,
        }
    }
}

fn read_tree(directory: &Path, prefix: &str) -> Vec<(String, Option<Vec<u8>>)> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).unwrap().map(Result::unwrap) {
        let (path, name) = (entry.path(), format!("{prefix}{}", entry.file_name().display()));
        if path.is_dir() {
            files.extend(read_tree(&path, &format!("{name}/")));
        }
        files.push((name, path.is_file().then(|| fs::read(&path).unwrap())));
    }
    files
}

#[test]
#[ignore = "mounts an ext4 image, which needs root"]
fn the_model_can_produce_every_state_that_ext4_leaves() -> io::Result<()> {
    let folder = tempfile::tempdir()?;
    let [image, copy] = ["image", "copy"].map(|name| folder.path().join(name));
    let formatted =
        run(Command::new("mkfs.ext4").args(["-q", "-T", "default"]).arg(&image).arg("9M"));
    let live = match formatted.and_then(|()| Mounted::new(&image)) {
        Ok(live) => live,
        // Unlike `eprintln!`, this is not hidden when the test passes.
        Err(why) => return writeln!(io::stderr(), "SKIPPED: cannot mount an ext4 image: {why}"),
    };
    let (root, mut lossy, mut impossible) = (live.0.join("files"), 0, Vec::new());
    for seed in 0..SEQUENCES {
        let (mut rig, mut draw) = (Rig::new(CrashModel::Ext4), RngKey::new(seed).draw());
        let synced = rig.run_random(5, &mut draw);
        rig.run(&[Call::SyncAll]);
        let calls =
            [synced, vec![Call::SyncAll], rig.run_random(3 + draw.below(8) as usize, &mut draw)]
                .concat();
        fs::create_dir(&root)?;
        calls.iter().try_for_each(|call| perform(&root, *call))?;
        fs::write(&copy, read_at_one_instant(&image)?)?;
        assert_eq!(listing(read_tree(&root, "")), rig.tree(), "before the cut: {calls:?}");
        let found = listing(read_tree(&Mounted::new(&copy)?.0.join("files"), ""));
        lossy += u64::from(found != rig.tree());
        if !rig.crash_states().contains(&found) {
            impossible.push(format!("seed {seed}: {calls:?} left {found}"));
        }
        fs::remove_file(&copy)?;
        fs::remove_dir_all(&root)?;
    }
    assert!(impossible.is_empty(), "{}", impossible.join("\n"));
    assert!(lossy > SEQUENCES / 2, "only {lossy} cuts lost anything");
    Ok(())
}
