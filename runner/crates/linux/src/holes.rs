//! Raises `SIGBUS` for a store into a hole of a mapped file while the disk is full.
//!
//! ext4 reserves a block at the first store into a page, and turns `ENOSPC` into that signal (`ext4_page_mkwrite` in Linux's
//! fs/ext4/inode.c). A store makes no system call, so the holes are write-protected in the tracee for as long as the disk is
//! full. As on Linux, they are then no valid buffer for a system call either.

use std::ops::Range;

use sim_os::InodeId;
use sim_text::host::HostFailure;
use syscalls::Sysno;

use crate::address_space::{MemoryBacking, SharedMapping};
use crate::guest::Guest;
use crate::termination::Termination;

/// The `si_code` of a fault at a page that is mapped, but protected.
pub(crate) const SEGV_ACCERR: i32 = 2;

/// The holes that are write-protected in an address space.
#[derive(Clone)]
pub(crate) struct ProtectedHoles {
    /// The addresses of each hole, and the protection that the program has chosen for them.
    holes: Vec<(Range<u64>, i32)>,
    /// How often the mapped files had been resized by then. That can create further holes.
    resizes: u64,
}

impl Guest {
    /// Call this before the current process runs or makes a call.
    pub(crate) fn update_holes(&mut self) -> Result<(), Termination> {
        let wanted = self.machine.fs().refuses_new_blocks().then(|| self.resizes());
        if std::mem::replace(&mut self.shared_memory.is_disk_full, wanted.is_some())
            && wanted.is_none()
        {
            self.shared_memory.files.values().for_each(|pages| pages.forget_used());
        }
        if wanted == self.process.memory.borrow().holes.as_ref().map(|it| it.resizes) {
            return Ok(());
        }
        self.release_holes()?;
        let Some(resizes) = wanted else { return Ok(()) };
        let holes = self.find_holes();
        for (addresses, protection) in &holes {
            self.protect(addresses, protection & !libc::PROT_WRITE)?;
        }
        self.process.memory.borrow_mut().holes = Some(ProtectedHoles { holes, resizes });
        Ok(())
    }

    /// Restores the program's own protection until the next [update](Self::update_holes). Call this before mapping a file.
    pub(crate) fn release_holes(&self) -> Result<(), Termination> {
        let protected = self.process.memory.borrow_mut().holes.take();
        let mut holes = protected.into_iter().flat_map(|it| it.holes);
        holes.try_for_each(|(addresses, protection)| self.protect(&addresses, protection))
    }

    /// Does the same if a file is mapped in this range. Call this before changing the mappings there.
    pub(crate) fn release_holes_within(&self, start: u64, length: u64) -> Result<(), Termination> {
        if self.mapped_ranges(start, length).is_empty() { Ok(()) } else { self.release_holes() }
    }

    /// Returns whether a store has faulted because the disk has no room for its page. That counts as an error of the disk.
    pub(crate) fn refuse_store(&mut self, address: u64) -> bool {
        let memory = self.process.memory.borrow();
        let is_hole =
            memory.holes.iter().flat_map(|it| &it.holes).any(|it| it.0.contains(&address));
        if is_hole {
            self.machine.fs().note_refused_write();
            self.notices.acquit(self.process.job);
            tracing::warn!(target: "kernel", "a store into a hole of a mapped file raises SIGBUS, because the disk is full");
        }
        is_hole
    }

    fn mapped_files(&self) -> Vec<(InodeId, SharedMapping)> {
        let memory = self.process.memory.borrow();
        let files = memory.shared.iter().filter_map(|mapping| match mapping.first.backing {
            MemoryBacking::File(ino) => Some((ino, mapping.clone())),
            _ => None,
        });
        files.collect()
    }

    fn resizes(&self) -> u64 {
        self.mapped_files().iter().map(|(ino, _)| self.shared_memory.files[ino].resizes()).sum()
    }

    fn find_holes(&mut self) -> Vec<(Range<u64>, i32)> {
        let (files, mut holes) = (self.mapped_files(), Vec::new());
        if files.is_empty() {
            return holes;
        }
        let areas = self.tracee.mappings();
        let areas = areas.unwrap_or_else(|error| {
            HostFailure::of("read the mappings of a process", error).exit()
        });
        for (ino, mapping) in files {
            let used = self.shared_memory.files[&ino].used_before_full();
            for area in areas.iter().filter(|it| it.is_writable) {
                let start = area.addresses.start.max(mapping.addresses.start);
                let end = area.addresses.end.min(mapping.addresses.end);
                if start >= end {
                    continue;
                }
                let protection = libc::PROT_READ
                    | libc::PROT_WRITE
                    | if area.is_executable { libc::PROT_EXEC } else { 0 };
                let bytes = mapping.location_of(start).offset..mapping.location_of(end).offset;
                let address = |offset| start + (offset - bytes.start);
                let found = self.machine.fs().holes(ino, bytes.clone(), &used);
                holes.extend(
                    found.into_iter().map(|it| (address(it.start)..address(it.end), protection)),
                );
            }
        }
        holes
    }

    fn protect(&self, addresses: &Range<u64>, protection: i32) -> Result<(), Termination> {
        let arguments = [addresses.start, addresses.end - addresses.start, protection as u64];
        self.tracee.inject(Sysno::mprotect, &arguments).map(drop).map_err(|abort| {
            abort.into_termination(|error| {
                format!("the host cannot protect the holes of a mapped file ({error})")
            })
        })
    }
}
