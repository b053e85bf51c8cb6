//! The files of a process, on the disk that the node keeps when the process crashes.
//!
//! A name may have slashes, and a folder is there as long as a file is in it or the process that made it runs. An `fsync`
//! makes a file durable with its name, as the common file systems of Linux do: they commit the change of the folder
//! together with the file (Pillai et al. 2014, table 1). The files that are packed into the program lie beside
//! these, and cannot be changed.

use std::collections::BTreeSet;
use std::ops::Bound;

use sim_core::files::{Call, Files};

use super::errno::{
    BADF, EXIST, Errno, INVAL, ISDIR, NAMETOOLONG, NOENT, NOTDIR, NOTEMPTY, NOTSUP, OK, ROFS, SPIPE,
};
use super::memory::Memory;
use super::quota::Quota;
use super::{Deed, Returned, Stop, System, Waits, streams};
use crate::limits::Limit;
use crate::packed::PackedFiles;

/// The files, and the descriptors of a process.
pub(super) struct Folder {
    files: Files,
    quota: Quota,
    packed: PackedFiles,
    /// The folders that this process made.
    made: BTreeSet<String>,
    /// The file or folder of each descriptor, from that of the root on.
    open: Vec<Option<Open>>,
}

/// An open file or folder.
#[derive(Clone)]
struct Open {
    path: String,
    is_folder: bool,
    at: u64,
    /// Those of `APPEND` and `SYNCHRONOUS` that are set.
    flags: u16,
}

/// The `fdflags` of a descriptor.
const APPEND: u16 = 1;
const NON_BLOCKING: u16 = 4;
/// `dsync` and `sync`. With either, a write returns when it is durable.
const SYNCHRONOUS: u16 = 2 | 16;

/// The longest path, in bytes: `PATH_MAX` of Linux.
const LONGEST_PATH: u64 = 4_096;

/// The first descriptor behind the standard streams: the root folder, which is open from the beginning.
const ROOT: u64 = 3;

const CHARACTER_DEVICE: u8 = 2;
const DIRECTORY: u8 = 3;
const REGULAR_FILE: u8 = 4;

impl Folder {
    pub(super) fn new(files: Files, packed: PackedFiles) -> Self {
        let root = Open { path: String::new(), is_folder: true, at: 0, flags: 0 };
        let quota = Quota::new(&files);
        Self { files, quota, packed, made: BTreeSet::new(), open: vec![Some(root)] }
    }

    pub(super) fn is_open(&self, descriptor: u64) -> bool {
        self.open(descriptor).is_some()
    }

    fn open(&self, descriptor: u64) -> Option<&Open> {
        let place = usize::try_from(descriptor.checked_sub(ROOT)?).ok()?;
        self.open.get(place)?.as_ref()
    }

    fn open_mut(&mut self, descriptor: u64) -> Option<&mut Open> {
        let place = usize::try_from(descriptor.checked_sub(ROOT)?).ok()?;
        self.open.get_mut(place)?.as_mut()
    }

    fn read(&self, path: &str) -> Option<&[u8]> {
        self.packed.get(path).map(AsRef::as_ref).or_else(|| self.files.read(path))
    }

    fn is_packed(&self, path: &str) -> bool {
        self.packed.contains_key(path)
    }

    /// The paths of the files that begin with a text.
    fn below<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = &'a str> {
        let packed = self.packed.range::<str, _>((Bound::Included(prefix), Bound::Unbounded));
        let is_below = move |name: &&str| name.starts_with(prefix);
        let packed = packed.map(|(name, _)| name.as_str()).take_while(is_below);
        packed.chain(self.files.iter().map(|(name, _)| name).filter(is_below))
    }

    fn is_folder(&self, path: &str) -> bool {
        let below = format!("{path}/");
        path.is_empty() || self.made.contains(path) || self.below(&below).next().is_some()
    }

    fn kind(&self, path: &str) -> Option<u8> {
        match self.read(path) {
            Some(_) => Some(REGULAR_FILE),
            None => self.is_folder(path).then_some(DIRECTORY),
        }
    }

    fn length(&self, path: &str) -> u64 {
        self.read(path).map_or(0, |bytes| bytes.len() as u64)
    }

    /// The names in a folder, each with its kind.
    fn entries(&self, folder: &str) -> Vec<(String, u8)> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        let names = self.below(&prefix).chain(self.made.iter().map(String::as_str));
        let names = names.filter_map(|name| name.strip_prefix(&prefix)?.split('/').next());
        let names: BTreeSet<&str> = names.filter(|name| !name.is_empty()).collect();
        let entry = |name: &str| {
            let kind = self.kind(&format!("{prefix}{name}")).unwrap_or(REGULAR_FILE);
            (name.to_owned(), kind)
        };
        let dots = [".", ".."].map(|name| (name.to_owned(), DIRECTORY));
        dots.into_iter().chain(names.into_iter().map(entry)).collect()
    }

    /// Opens a path at the lowest free descriptor.
    fn descriptor(&mut self, open: Open) -> Result<u64, Limit> {
        let free = self.open.iter().position(Option::is_none).unwrap_or_else(|| {
            self.open.push(None);
            self.open.len() - 1
        });
        // All lower descriptors are open, and the first of them is the root.
        Limit::Descriptors.check(free as u64)?;
        self.open[free] = Some(open);
        Ok(ROOT + free as u64)
    }
}

impl System {
    /// Changes a file now, and on the disk after the step.
    fn change(&mut self, call: Call) -> Result<(), Limit> {
        self.folder.quota.admit(&call, &self.folder.files, &mut self.usage)?;
        self.folder.files.apply(&call);
        self.deeds.push(Deed::Wrote(call));
        Ok(())
    }

    /// Waits until the names of all files are durable, and the contents of this file.
    fn sync(&mut self, file: Option<String>) -> Returned {
        if let Some(file) = file {
            self.change(Call::Sync { file })?;
        }
        self.change(Call::SyncDirectory)?;
        self.deeds.push(Deed::Syncs);
        Err(Stop::Waits(Waits::Disk(None)))
    }

    /// The name of a path below an open folder.
    fn path(&self, memory: &Memory<'_>, args: [u64; 3]) -> Result<Result<String, Errno>, Stop> {
        let [descriptor, at, length] = args;
        let Some(folder) = self.folder.open(descriptor) else { return Ok(Err(BADF)) };
        if !folder.is_folder {
            return Ok(Err(NOTDIR));
        }
        if (folder.path.len() as u64).saturating_add(length) > LONGEST_PATH {
            return Ok(Err(NAMETOOLONG));
        }
        let written = memory.text(at, length)?;
        let mut path: Vec<&str> = folder.path.split('/').filter(|name| !name.is_empty()).collect();
        for name in written.split('/') {
            match name {
                "" | "." => {}
                ".." => drop(path.pop()),
                name => path.push(name),
            }
        }
        Ok(Ok(path.join("/")))
    }

    pub(super) fn path_open(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        const CREATE: u64 = 1;
        const FOLDER: u64 = 2;
        const EXCLUSIVE: u64 = 4;
        const TRUNCATE: u64 = 8;
        let [folder, _, at, length, how, _, _, flags, result] = *args else { return Ok(INVAL) };
        let path = match self.path(memory, [folder, at, length])? {
            Ok(path) => path,
            Err(error) => return Ok(error),
        };
        let is_folder = match self.folder.kind(&path) {
            Some(_) if how & (CREATE | EXCLUSIVE) == CREATE | EXCLUSIVE => return Ok(EXIST),
            Some(REGULAR_FILE) if how & FOLDER != 0 => return Ok(NOTDIR),
            Some(kind) => kind == DIRECTORY,
            None if how & CREATE == 0 => return Ok(NOENT),
            None => {
                self.change(Call::Write { file: path.clone(), at: 0, bytes: Vec::new() })?;
                false
            }
        };
        if is_folder && how & TRUNCATE != 0 {
            return Ok(ISDIR);
        }
        if how & TRUNCATE != 0 && self.folder.is_packed(&path) {
            return Ok(ROFS);
        }
        if how & TRUNCATE != 0 && self.folder.length(&path) > 0 {
            self.change(Call::Truncate { file: path.clone(), length: 0 })?;
        }
        let open = Open { path, is_folder, at: 0, flags: fdflags(flags) & (APPEND | SYNCHRONOUS) };
        let descriptor = self.folder.descriptor(open)?;
        memory.put_u32(result, u32::try_from(descriptor).unwrap_or(u32::MAX))?;
        Ok(OK)
    }

    pub(super) fn fd_close(&mut self, _: &mut Memory<'_>, args: &[u64]) -> Returned {
        let place = args[0].checked_sub(ROOT).and_then(|place| usize::try_from(place).ok());
        let open = place.and_then(|place| self.folder.open.get_mut(place));
        Ok(if open.and_then(Option::take).is_some() || args[0] < ROOT { OK } else { BADF })
    }

    pub(super) fn fd_read(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, list, count, length] = *args else { return Ok(INVAL) };
        if descriptor == 0 {
            return streams::read(&mut self.streams, memory, [list, count, length], self.monotonic);
        }
        let Some(at) = self.folder.open(descriptor).map(|open| open.at) else { return Ok(BADF) };
        let result = self.fd_pread(memory, &[descriptor, list, count, at, length])?;
        if result == OK {
            let read = u64::from(memory.u32(length)?);
            self.folder.open_mut(descriptor).expect("it is open").at += read;
        }
        Ok(result)
    }

    pub(super) fn fd_pread(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, list, count, mut at, length] = *args else { return Ok(INVAL) };
        let Some(open) = self.folder.open(descriptor) else { return Ok(BADF) };
        if open.is_folder {
            return Ok(ISDIR);
        }
        let contents = self.folder.read(&open.path).unwrap_or_default();
        let mut read = 0;
        for (buffer, room) in memory.buffers(list, count)? {
            let from = usize::try_from(at).unwrap_or(usize::MAX).min(contents.len());
            let size = (contents.len() - from).min(usize::try_from(room).unwrap_or(usize::MAX));
            self.usage.add(Limit::ReadBytes, size as u64)?;
            memory.put(buffer, &contents[from..from + size])?;
            at += size as u64;
            read += u32::try_from(size).unwrap_or(u32::MAX);
        }
        memory.put_u32(length, read)?;
        Ok(OK)
    }

    pub(super) fn fd_write(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, list, count, length] = *args else { return Ok(INVAL) };
        if matches!(descriptor, 1 | 2) {
            let mut written = 0;
            for (at, size) in memory.buffers(list, count)? {
                let bytes = memory.bytes(at, size)?;
                self.streams.write(descriptor == 2, bytes, &mut self.deeds, &mut self.usage)?;
                written += u32::try_from(size).unwrap_or(u32::MAX);
            }
            memory.put_u32(length, written)?;
            return Ok(OK);
        }
        let Some(open) = self.folder.open(descriptor) else { return Ok(BADF) };
        let at = if open.flags & APPEND == 0 { open.at } else { self.folder.length(&open.path) };
        let result = self.fd_pwrite(memory, &[descriptor, list, count, at, length]);
        // A synchronous write has already changed the file when it waits for the disk.
        if matches!(result, Ok(OK) | Err(Stop::Waits(_))) {
            let written = u64::from(memory.u32(length)?);
            self.folder.open_mut(descriptor).expect("it is open").at = at + written;
        }
        result
    }

    pub(super) fn fd_pwrite(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, list, count, at, length] = *args else { return Ok(INVAL) };
        let Some(open) = self.folder.open(descriptor) else { return Ok(BADF) };
        if open.is_folder {
            return Ok(ISDIR);
        }
        if self.folder.is_packed(&open.path) {
            return Ok(ROFS);
        }
        let (file, is_synchronous) = (open.path.clone(), open.flags & SYNCHRONOUS != 0);
        let mut bytes = Vec::new();
        for (buffer, size) in memory.buffers(list, count)? {
            // Buffers may overlap, so their total is not bounded by the program's memory.
            Limit::DiskBytes.check(bytes.len() as u64 + size)?;
            bytes.extend(memory.bytes(buffer, size)?);
        }
        memory.put_u32(length, u32::try_from(bytes.len()).unwrap_or(u32::MAX))?;
        if bytes.is_empty() {
            return Ok(OK);
        }
        let at = usize::try_from(at).unwrap_or(usize::MAX);
        self.change(Call::Write { file: file.clone(), at, bytes })?;
        if is_synchronous { self.sync(Some(file)) } else { Ok(OK) }
    }

    pub(super) fn fd_seek(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, by, from, result] = *args else { return Ok(INVAL) };
        if descriptor < ROOT {
            return Ok(SPIPE);
        }
        let Some(open) = self.folder.open(descriptor) else { return Ok(BADF) };
        let from = match from {
            0 => 0,
            1 => open.at,
            2 => self.folder.length(&open.path),
            _ => return Ok(INVAL),
        };
        let Some(at) = from.checked_add_signed(by.cast_signed()) else { return Ok(INVAL) };
        self.folder.open_mut(descriptor).expect("it is open").at = at;
        memory.put_u64(result, at)?;
        Ok(OK)
    }

    pub(super) fn fd_tell(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let Some(open) = self.folder.open(args[0]) else { return Ok(BADF) };
        memory.put_u64(args[1], open.at)?;
        Ok(OK)
    }

    pub(super) fn fd_sync(&mut self, _: &mut Memory<'_>, args: &[u64]) -> Returned {
        let Some(open) = self.folder.open(args[0]) else { return Ok(BADF) };
        let has_contents = !open.is_folder && !self.folder.is_packed(&open.path);
        self.sync(has_contents.then(|| open.path.clone()))
    }

    pub(super) fn fd_fdstat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let (kind, flags) = match (args[0], self.folder.open(args[0])) {
            (0, _) if !self.streams.is_blocking() => (CHARACTER_DEVICE, NON_BLOCKING),
            (0..ROOT, _) => (CHARACTER_DEVICE, 0),
            (_, Some(open)) if open.is_folder => (DIRECTORY, 0),
            (_, Some(open)) => (REGULAR_FILE, open.flags),
            (_, None) => return Ok(BADF),
        };
        memory.put(args[1], &[0; 24])?;
        memory.put(args[1], &[kind])?;
        memory.put(args[1] + 2, &flags.to_le_bytes())?;
        // Everything is allowed.
        memory.put_u64(args[1] + 8, u64::MAX >> 34)?;
        memory.put_u64(args[1] + 16, u64::MAX >> 34)?;
        Ok(OK)
    }

    pub(super) fn fd_fdstat_set_flags(&mut self, _: &mut Memory<'_>, args: &[u64]) -> Returned {
        let flags = fdflags(args[1]);
        if args[0] == 0 {
            self.streams.set_blocking(flags & NON_BLOCKING == 0);
        }
        if args[0] < ROOT {
            return Ok(OK);
        }
        let Some(open) = self.folder.open_mut(args[0]) else { return Ok(BADF) };
        // As with `F_SETFL` on Linux, only opening a file decides whether its writes are synchronous.
        open.flags = (open.flags & SYNCHRONOUS) | (flags & APPEND);
        Ok(OK)
    }

    pub(super) fn fd_filestat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let (kind, length) = match (args[0], self.folder.open(args[0])) {
            (0..ROOT, _) => (CHARACTER_DEVICE, 0),
            (_, Some(open)) if open.is_folder => (DIRECTORY, 0),
            (_, Some(open)) => (REGULAR_FILE, self.folder.length(&open.path)),
            (_, None) => return Ok(BADF),
        };
        put_filestat(memory, args[1], kind, length)
    }

    pub(super) fn path_filestat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [folder, _, at, length, result] = *args else { return Ok(INVAL) };
        let path = match self.path(memory, [folder, at, length])? {
            Ok(path) => path,
            Err(error) => return Ok(error),
        };
        let Some(kind) = self.folder.kind(&path) else { return Ok(NOENT) };
        put_filestat(memory, result, kind, self.folder.length(&path))
    }

    pub(super) fn fd_filestat_set_size(&mut self, _: &mut Memory<'_>, args: &[u64]) -> Returned {
        let Some(open) = self.folder.open(args[0]) else { return Ok(BADF) };
        if self.folder.is_packed(&open.path) {
            return Ok(ROFS);
        }
        let file = open.path.clone();
        if args[1].cast_signed() < 0 {
            return Ok(INVAL);
        }
        let length = usize::try_from(args[1]).unwrap_or(usize::MAX);
        self.change(Call::Truncate { file, length })?;
        Ok(OK)
    }

    pub(super) fn fd_prestat_get(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        if args[0] != ROOT {
            return Ok(BADF);
        }
        // A folder, whose name has one letter.
        memory.put_u32(args[1], 0)?;
        memory.put_u32(args[1] + 4, 1)?;
        Ok(OK)
    }

    pub(super) fn fd_prestat_dir_name(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> Returned {
        if args[0] != ROOT {
            return Ok(BADF);
        }
        memory.put(args[1], b"/")?;
        Ok(OK)
    }

    pub(super) fn fd_readdir(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [descriptor, buffer, room, from, used] = *args else { return Ok(INVAL) };
        let Some(open) = self.folder.open(descriptor) else { return Ok(BADF) };
        if !open.is_folder {
            return Ok(NOTDIR);
        }
        let mut written = Vec::new();
        let entries = self.folder.entries(&open.path);
        let skipped = usize::try_from(from).unwrap_or(usize::MAX);
        for (place, (name, kind)) in (1_u64..).zip(entries).skip(skipped) {
            written.extend(place.to_le_bytes());
            written.extend(place.to_le_bytes());
            written.extend(u32::try_from(name.len()).unwrap_or(u32::MAX).to_le_bytes());
            written.extend([kind, 0, 0, 0]);
            written.extend(name.as_bytes());
        }
        self.usage.add(Limit::ReadBytes, written.len() as u64)?;
        // An entry that is cut off is read again.
        written.truncate(usize::try_from(room).unwrap_or(usize::MAX));
        memory.put(buffer, &written)?;
        memory.put_u32(used, u32::try_from(written.len()).unwrap_or(u32::MAX))?;
        Ok(OK)
    }

    pub(super) fn path_create_directory(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> Returned {
        Ok(match self.path(memory, [args[0], args[1], args[2]])? {
            Ok(path) if self.folder.kind(&path).is_some() => EXIST,
            Ok(path) => {
                self.folder.quota.resize(None, Some(0))?;
                self.folder.made.insert(path);
                OK
            }
            Err(error) => error,
        })
    }

    pub(super) fn path_remove_directory(
        &mut self,
        memory: &mut Memory<'_>,
        args: &[u64],
    ) -> Returned {
        let path = match self.path(memory, [args[0], args[1], args[2]])? {
            Ok(path) => path,
            Err(error) => return Ok(error),
        };
        let was_made = self.folder.made.remove(&path);
        if was_made {
            self.folder.quota.resize(Some(0), None)?;
        }
        Ok(match self.folder.is_folder(&path) {
            true => NOTEMPTY,
            false if was_made => OK,
            false => NOENT,
        })
    }

    pub(super) fn path_unlink_file(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let path = match self.path(memory, [args[0], args[1], args[2]])? {
            Ok(path) => path,
            Err(error) => return Ok(error),
        };
        match self.folder.kind(&path) {
            Some(_) if self.folder.is_packed(&path) => return Ok(ROFS),
            Some(REGULAR_FILE) => self.change(Call::Remove { file: path })?,
            Some(_) => return Ok(ISDIR),
            None => return Ok(NOENT),
        }
        Ok(OK)
    }

    pub(super) fn path_rename(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let from = self.path(memory, [args[0], args[1], args[2]])?;
        let to = self.path(memory, [args[3], args[4], args[5]])?;
        let (from, to) = match (from, to) {
            (Ok(from), Ok(to)) => (from, to),
            (Err(error), _) | (_, Err(error)) => return Ok(error),
        };
        match self.folder.kind(&from) {
            Some(_) if self.folder.is_packed(&from) || self.folder.is_packed(&to) => Ok(ROFS),
            Some(REGULAR_FILE) => {
                // Open files keep their contents under the new name.
                for open in self.folder.open.iter_mut().flatten().filter(|open| open.path == from) {
                    open.path.clone_from(&to);
                }
                self.change(Call::Rename { from, to })?;
                Ok(OK)
            }
            Some(_) => Ok(NOTSUP),
            None => Ok(NOENT),
        }
    }
}

/// The flags of a descriptor, which are passed as a wider number.
fn fdflags(argument: u64) -> u16 {
    u16::try_from(argument & 0xffff).expect("16 bits are left")
}

fn put_filestat(memory: &mut Memory<'_>, at: u64, kind: u8, length: u64) -> Returned {
    memory.put(at, &[0; 64])?;
    memory.put(at + 16, &[kind])?;
    memory.put_u64(at + 24, 1)?;
    memory.put_u64(at + 32, length)?;
    Ok(OK)
}
