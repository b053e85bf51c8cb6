//! Runs file calls on a machine, and plays the part of the engine.

use std::collections::BTreeSet;
use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng as _;
use sim_core::chance::KeyedRng;
use sim_core::files::SECTOR;
use sim_core::internal::decide::SurvivingWrites;
use sim_core::internal::files::model::{Completion, FileSystemModel as _, Losses};
use sim_core::internal::rng::RngKey;
use sim_core::{Duration, Time};

use crate::machine::BOTH;
use crate::*;

type Text = &'static str;

/// A file call. Those that write create the file if necessary.
#[derive(Clone, Copy, Debug)]
pub(super) enum Call {
    Append(Text, Text),
    Write(Text, u64, Text),
    /// A write with `O_DSYNC`.
    WriteSynced(Text, u64, Text),
    /// Fills a sector with a letter, using `O_DIRECT`.
    WriteDirect(Direct, Text, u64, char),
    /// A write with `O_TRUNC`.
    Rewrite(Text, Text),
    Preallocate(Text, u64),
    Truncate(Text, u64),
    Rename(Text, Text),
    Link(Text, Text),
    Remove(Text),
    MakeDirectory(Text),
    RemoveDirectory(Text),
    Sync(Text),
    SyncData(Text),
    SyncAll,
    /// Waits for the transfers in flight, but not for a timer.
    Pause,
    /// Waits for this many seconds.
    Wait(u64),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Direct {
    Plain,
    /// With `O_DSYNC`.
    Synced,
    /// With `io_submit`, and waiting for the completion.
    Asynchronous,
    /// The same, with an `fdatasync` before the wait.
    SyncedInFlight,
}

impl Call {
    fn random(draw: &mut KeyedRng) -> Self {
        let mut pick = |texts: &[Text]| texts[draw.below(texts.len() as u64) as usize];
        let [file, other] = [(); 2].map(|()| pick(&["a", "a", "b", "c", "d/a", "e/a"]));
        let [directory, moved] = [(); 2].map(|()| pick(&[".", "d", "e", "d/e"]));
        let text = pick(&["p", "qq", "rrr", "ssss", "ttttt"]);
        let at = [0, 0, 2, 510, 4_094, 9_000][draw.below(6) as usize];
        let kinds = [
            Direct::Plain,
            Direct::Plain,
            Direct::Synced,
            Direct::Asynchronous,
            Direct::SyncedInFlight,
        ];
        let kind = kinds[draw.below(5) as usize];
        let letter = char::from(text.as_bytes()[0]).to_ascii_uppercase();
        match draw.below(27) {
            0..=2 => Self::Append(file, text),
            3..=5 => Self::Write(file, at, text),
            6 => Self::WriteSynced(file, at, text),
            7 => Self::Truncate(file, at),
            8 | 9 => Self::Rename(file, other),
            10 => Self::Link(file, other),
            11 => Self::Remove(file),
            12 => Self::MakeDirectory(directory),
            13 if at == 0 => Self::RemoveDirectory(directory),
            13 => Self::Rename(directory, moved),
            14 => Self::Sync(directory),
            15 => Self::Sync(file),
            16 | 17 => Self::SyncData(file),
            18..=22 => Self::WriteDirect(kind, file, at - at % SECTOR as u64, letter),
            23 | 24 => Self::Rewrite(file, text),
            25 => Self::Preallocate(file, at + 1),
            _ => Self::Pause,
        }
    }
}

/// Maps a number of writes to the number that survive.
struct Keeps<F>(F);

impl<F: FnMut(u64) -> u64> Losses for Keeps<F> {
    fn choose(&mut self, writes: u64, _: bool) -> SurvivingWrites {
        SurvivingWrites { kept: self.0(writes), torn: false }
    }

    fn trace(&mut self) -> Option<&mut Vec<String>> {
        None
    }
}

pub(super) struct Rig {
    pub(super) machine: Machine,
    pub(super) disk: Disk,
    /// Whether syncs fail, and lose all that they cover.
    pub(super) fails: bool,
    model: CrashModel,
    now: Time,
    /// Whether an asynchronous write completes before the sync that follows its submission.
    pub(super) is_device_fast: bool,
}

impl Rig {
    pub(super) fn new(model: CrashModel) -> Self {
        Self::seeded(model, 0)
    }

    pub(super) fn seeded(model: CrashModel, seed: u64) -> Self {
        Self::mount(model, Disk::with_files(Some(Arc::default()), Vec::new()), seed)
    }

    pub(super) fn mount(model: CrashModel, disk: Disk, seed: u64) -> Self {
        let settings = FileSystemSettings { model, stores_directories: true, is_limited: true };
        let mut fs = FileSystem::new(Arc::new(EmptyImage), settings);
        fs.mount_disk(&disk).unwrap();
        let machine = Machine::new(fs, ChaCha8Rng::seed_from_u64(seed));
        let now = Time::from_nanos(disk.state().now);
        Self { machine, disk, fails: false, model, now, is_device_fast: false }
    }

    pub(super) fn run(&mut self, calls: &[Call]) {
        calls.iter().for_each(|call| self.call(*call).unwrap());
    }

    /// Makes random calls until `count` have succeeded, and returns those.
    pub(super) fn run_random(&mut self, count: usize, draw: &mut KeyedRng) -> Vec<Call> {
        let calls = std::iter::repeat_with(|| Call::random(draw));
        calls.filter(|call| self.call(*call).is_ok()).take(count).collect()
    }

    pub(super) fn open(&mut self, path: &str) -> Result<FileHandle> {
        let options = OpenOptions { flags: BOTH, create: Some(0o644), ..OpenOptions::default() };
        self.machine.open(InodeId::ROOT, path, options)
    }

    pub(super) fn call(&mut self, call: Call) -> Result<()> {
        let (root, fs) = (InodeId::ROOT, self.machine.fs());
        match call {
            Call::Append(path, text) => self.write(path, None, text, false),
            Call::Write(path, at, text) => self.write(path, Some(at), text, false),
            Call::WriteSynced(path, at, text) => self.write(path, Some(at), text, true),
            Call::WriteDirect(kind, path, at, letter) => {
                self.write_directly(kind, path, at, letter)
            }
            Call::Rewrite(path, text) => self
                .with_file(path, true, |machine, file| machine.write_at(file, 0, text.as_bytes())),
            Call::Preallocate(path, length) => self.with_file(path, false, |machine, file| {
                let ino = machine.ino(file).unwrap();
                machine.fs().reserve(ino, length)?;
                if length > machine.metadata(file).length {
                    machine.truncate(file, length)
                } else {
                    Ok(())
                }
            }),
            Call::Truncate(path, length) => {
                self.with_file(path, false, |machine, file| machine.truncate(file, length))
            }
            Call::Rename(from, to) => fs.rename((root, from), (root, to), true),
            Call::Link(from, to) => {
                fs.resolve(root, from, true).and_then(|ino| fs.link(ino, root, to))
            }
            Call::Remove(path) => fs.remove_file(root, path),
            Call::MakeDirectory(path) => fs.create_directory(root, path, 0o755),
            Call::RemoveDirectory(path) => fs.remove_directory(root, path),
            Call::Sync(path) => fs.resolve(root, path, true).and_then(|ino| fs.sync(ino)),
            Call::SyncData(path) => {
                fs.resolve(root, path, true).and_then(|ino| fs.sync_part(ino, SyncScope::DATA))
            }
            Call::SyncAll => fs.sync_all(),
            Call::Pause => self.wait(Duration::from_millis(1)),
            Call::Wait(seconds) => self.wait(Duration::from_secs(seconds)),
        }?;
        let ticket = self.machine.barrier();
        self.finish(ticket)
    }

    fn with_file(
        &mut self,
        path: &str,
        truncate: bool,
        action: impl FnOnce(&mut Machine, FileHandle) -> Result<()>,
    ) -> Result<()> {
        let options =
            OpenOptions { flags: BOTH, create: Some(0o644), truncate, ..OpenOptions::default() };
        let file = self.machine.open(InodeId::ROOT, path, options)?;
        self.machine.mode_mut(file).syncs_data_only = true;
        let result = action(&mut self.machine, file);
        self.machine.release(file);
        result
    }

    fn write(&mut self, path: &str, at: Option<u64>, text: &str, syncs: bool) -> Result<()> {
        self.with_file(path, false, |machine, file| {
            let end = machine.metadata(file).length;
            machine.write_at(file, at.unwrap_or(end), text.as_bytes())?;
            if syncs {
                machine.sync_part(file, machine.last_write(file))?;
            }
            Ok(())
        })
    }

    fn write_directly(&mut self, kind: Direct, path: &str, at: u64, letter: char) -> Result<()> {
        let is_device_fast = self.is_device_fast;
        self.with_file(path, false, |machine, file| {
            machine.mode_mut(file).is_direct = true;
            if kind == Direct::SyncedInFlight && !is_device_fast {
                machine.sync_part(file, SyncScope::DATA)?;
            }
            machine.write_at(file, at, &[letter as u8; SECTOR])?;
            match kind {
                Direct::Synced => machine.sync_part(file, machine.last_write(file)).map(drop),
                Direct::SyncedInFlight if is_device_fast => {
                    machine.sync_part(file, SyncScope::DATA).map(drop)
                }
                _ => Ok(()),
            }
        })
    }

    /// Advances only the monotonic clock, so that no sync commits more because of a file's times.
    fn wait(&mut self, time: Duration) -> Result<()> {
        self.now += time;
        self.machine.set_clocks(self.now, Time::ZERO);
        self.disk.shared.set_clock(self.now);
        Ok(())
    }

    /// Applies the machine's effects, and returns the result of a sync.
    pub(super) fn finish(&mut self, ticket: SyncTicket) -> Result<()> {
        for effect in self.machine.take_effects() {
            let Effect::Disk(call) = effect else { continue };
            let nothing = &mut Keeps(|_| 0);
            let completion =
                if self.fails { Completion::Fails(nothing) } else { Completion::Succeeds };
            assert!(self.disk.shared.execute(&call, completion));
        }
        self.machine.complete_sync(ticket, !self.fails);
        self.machine.finish_sync(ticket)
    }

    pub(super) fn kill(&mut self) {
        self.disk.shared.end_process();
        *self = Self::mount(self.model, self.disk.clone(), 0);
    }

    pub(super) fn crash(&mut self, key: RngKey) {
        let mut draw = key.draw();
        self.disk.shared.end_process();
        self.disk.shared.crash(&mut Keeps(|writes| draw.below(writes + 1)));
        *self = Self::mount(self.model, self.disk.clone(), 0);
    }

    pub(super) fn tree(&mut self) -> String {
        describe(&self.machine.fs().to_snapshot())
    }

    /// Tries every combination of a crash's choices, and returns the distinct results in order.
    pub(super) fn crash_states(&self) -> Vec<String> {
        let (mut states, mut prefixes) = (BTreeSet::new(), vec![Vec::new()]);
        while let Some(mut choices) = prefixes.pop() {
            let (mut cache, mut made) = (self.disk.state().cache_after(usize::MAX), 0);
            cache.advance(self.now.as_nanos());
            cache.crash(&mut Keeps(|writes| {
                if made == choices.len() {
                    prefixes.extend((1..=writes).map(|kept| [&choices[..], &[kept]].concat()));
                    choices.push(0);
                }
                made += 1;
                choices[made - 1]
            }));
            states.insert(describe(&cache.visible));
        }
        states.into_iter().collect()
    }
}

fn describe(snapshot: &Snapshot) -> String {
    let read = |(_, ino, path)| (path, snapshot.contents(ino).map(|it| it.read(0, usize::MAX)));
    listing(snapshot.walk().into_iter().map(read).collect())
}

/// Describes a tree as in `a=text d/ d/b=<3>x`, where `<3>` is three zeros, and `x*512` repeats a letter.
/// A directory has no contents.
pub(super) fn listing(mut files: Vec<(String, Option<Vec<u8>>)>) -> String {
    files.sort();
    let run = |bytes: &[u8]| match bytes[0] {
        0 => format!("<{}>", bytes.len()),
        letter if bytes.len() > 20 => format!("{}*{}", char::from(letter), bytes.len()),
        _ => bytes.escape_ascii().to_string(),
    };
    let files = files.iter().map(|(path, contents)| match contents {
        Some(bytes) => format!("{path}={}", bytes.chunk_by(u8::eq).map(run).collect::<String>()),
        None => format!("{path}/"),
    });
    files.collect::<Vec<_>>().join(" ")
}
