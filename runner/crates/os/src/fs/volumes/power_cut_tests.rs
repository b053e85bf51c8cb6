use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng as _, SeedableRng as _};
use sim_core::internal::decide::SurvivingWrites;
use sim_core::internal::files::model::{Completion, Losses, MountPoint};

use super::tests::{boot_on, create};
use super::*;
use crate::{CrashModel, Disk, Effect, FileKind};

const ROOT: InodeId = InodeId::ROOT;

/// Keeps a random prefix of each group of changes, or nothing.
struct Survivors(Option<ChaCha8Rng>);

impl Losses for Survivors {
    fn choose(&mut self, writes: u64, _: bool) -> SurvivingWrites {
        let kept = self.0.as_mut().map_or(0, |it| it.next_u64() % (writes + 1));
        SurvivingWrites { kept, torn: false }
    }

    fn trace(&mut self) -> Option<&mut Vec<String>> {
        None
    }
}

fn boot(volume: &SharedVolume, name: &str, model: CrashModel, is_read_only: bool) -> FileSystem {
    let disk = Disk::with_files(Some(Arc::new(MountPoint::default())), Vec::new());
    let fs = boot_on(volume, (name, &disk, model), "", is_read_only);
    fs.set_running(true);
    fs
}

fn complete_syncs(fs: &mut FileSystem) {
    for effect in std::mem::take(&mut fs.journal.effects) {
        if let Effect::Disk(operation) = effect {
            assert!(fs.disk.model().execute(&operation, Completion::Succeeds));
        }
    }
}

fn cut_power(fs: FileSystem, survivors: &mut Survivors) {
    fs.disk.model().end_process();
    fs.disk.model().crash(survivors);
}

fn files(fs: &mut FileSystem) -> Vec<String> {
    fs.apply_shared_changes().unwrap();
    describe(fs, "/v")
}

/// Lists each file below a directory, with its permissions and contents.
fn describe(fs: &mut FileSystem, path: &str) -> Vec<String> {
    let directory = fs.resolve(ROOT, path, false).unwrap();
    let mut lines = Vec::new();
    for entry in fs.list(directory).unwrap().into_iter().skip(2) {
        let (path, ino) = (format!("{path}/{}", entry.name), InodeId(entry.number));
        lines.push(format!(
            "{path} {:o} {:?}",
            fs.metadata(ino).permissions,
            fs.read(ino, 0, 99).ok()
        ));
        if entry.kind == FileKind::Directory {
            lines.extend(describe(fs, &path));
        }
    }
    lines.sort();
    lines
}

#[test]
fn only_the_last_running_writer_takes_the_unsynced_changes_with_it() {
    let (volume, model) = (SharedVolume::new(0), CrashModel::Ext4Strict);
    let mut reader = boot(&volume, "reader", model, true);
    let [mut one, mut other] = ["one", "other"].map(|name| boot(&volume, name, model, false));
    let ino = create(&mut one, "/v/a").unwrap();
    one.write(ino, 0, b"old").unwrap();
    // A sync covers what another machine has written.
    other.apply_shared_changes().unwrap();
    other.sync(ino).unwrap();
    complete_syncs(&mut other);
    let durable = files(&mut reader);

    one.write(ino, 3, b"new").unwrap();
    one.remove_directory(ROOT, "/v/d").unwrap();
    // The engine does not reach this sync.
    one.sync_all().unwrap();
    let visible = files(&mut reader);
    assert_ne!(visible, durable);
    cut_power(one, &mut Survivors(None));
    cut_power(boot(&volume, "backup", model, true), &mut Survivors(None));
    assert_eq!(files(&mut reader), visible);
    cut_power(other, &mut Survivors(None));
    assert_eq!(files(&mut reader), durable);
}

#[test]
fn old_and_new_readers_see_the_same_files_after_random_calls_and_power_cuts() {
    for seed in 0..60_u64 {
        let model =
            [CrashModel::Ext4, CrashModel::Ext4Strict, CrashModel::Posix][seed as usize % 3];
        let (volume, mut random) = (SharedVolume::new(3), ChaCha8Rng::seed_from_u64(seed));
        let mut survivors = Survivors(seed.is_multiple_of(2).then(|| random.clone()));
        let mut below = |count: u32| (random.next_u32() % count) as usize;
        let mut readers = ["prompt", "late"].map(|name| boot(&volume, name, model, true));
        let mut fs = boot(&volume, "writer", model, false);
        let mut synced = None;
        for step in 0..400_u64 {
            let [one, other] = [(); 2].map(|()| {
                format!("/v/{}{}", ["", "d/", "a/"][below(3)], ["a", "b", "d"][below(3)])
            });
            let (found, choice, last_sync) =
                (fs.resolve(ROOT, &one, false), below(12), synced.take());
            let _ = match choice {
                0 | 1 => create(&mut fs, &one).and_then(|ino| fs.write(ino, step % 7, b"data")),
                2 => fs.create_directory(ROOT, &one, 0o700),
                3 => fs.rename((ROOT, &one), (ROOT, &other), true),
                4 | 5 => fs.remove_file(ROOT, &one).or_else(|_| fs.remove_directory(ROOT, &one)),
                6 => found.and_then(|ino| fs.link(ino, ROOT, &other)),
                7 => found.and_then(|ino| fs.truncate(ino, step % 5)),
                8 => found.and_then(|ino| fs.set_permissions(ino, step as u32)),
                9 => found.and_then(|ino| fs.sync(ino)),
                10 => fs.sync_all().map(|()| synced = Some(files(&mut fs))),
                _ => {
                    cut_power(fs, &mut survivors);
                    fs = boot(&volume, "writer", model, false);
                    assert!(last_sync.is_none_or(|it| it == files(&mut fs)), "seed {seed}");
                    Ok(())
                }
            };
            complete_syncs(&mut fs);
            let reader = &mut readers[usize::from(step.is_multiple_of(29))];
            assert_eq!(files(reader), files(&mut fs), "seed {seed}, step {step}");
        }
    }
}
