//! Writes ELF core files. The formats are those of elf(5), `<sys/procfs.h>` and `<sys/user.h>`.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::FileExt as _;

use object::elf::{NT_AUXV, NT_FILE, NT_FPREGSET, NT_PRPSINFO, NT_PRSTATUS, NoteType};

use super::StoppedProcess;
use crate::abi::{CStructBuilder, PAGE};
use crate::guest::USER;
use crate::process::Process;
use crate::thread::Tid;
use crate::tracee::{Mapping, Registers, Tracee};

const HEADER_SIZE: u16 = 64;
const PROGRAM_HEADER_SIZE: u16 = 56;

/// The size of the x87 and SSE registers at the start of the `XSAVE` area.
const FXSAVE_SIZE: usize = 512;

/// Writes a core file, in which pages of zeros are holes.
pub(super) fn write(stopped: &StoppedProcess<'_>, file: &File) -> io::Result<()> {
    let tracee = &stopped.process.tracee;
    let mut mappings = tracee.mappings()?;
    mappings.retain(|it| it.is_readable && !it.is_huge());
    let notes = notes(stopped, &mappings);
    let count = u16::try_from(mappings.len() + 1).map_err(io::Error::other)?;
    let notes_offset = u64::from(HEADER_SIZE) + u64::from(count) * u64::from(PROGRAM_HEADER_SIZE);

    let head = CStructBuilder::default().bytes(b"\x7fELF\x02\x01\x01").pad_to(16);
    let head =
        head.u16(libc::ET_CORE).u16(libc::EM_X86_64).u32(1).words([0, HEADER_SIZE.into(), 0]);
    let head = head.u32(0).u16(HEADER_SIZE).u16(PROGRAM_HEADER_SIZE).u16(count);
    let head = head.pad_to(HEADER_SIZE.into()).u32(libc::PT_NOTE).u32(0);
    let mut head = head.words([notes_offset, 0, 0, notes.len() as u64, 0, 4]);
    let mut offset = (notes_offset + notes.len() as u64).next_multiple_of(PAGE);
    for mapping in &mappings {
        let (start, stored) = (mapping.addresses.start, store(tracee, mapping, file, offset)?);
        let flags = libc::PF_R
            | if mapping.is_writable { libc::PF_W } else { 0 }
            | if mapping.is_executable { libc::PF_X } else { 0 };
        head = head.u32(libc::PT_LOAD).u32(flags).words([
            offset,
            start,
            0,
            stored,
            mapping.size(),
            PAGE,
        ]);
        offset += stored;
    }
    file.set_len(offset)?;
    file.write_all_at(&head.bytes(&notes).0, 0)
}

/// Copies the part of a mapping that a debugger cannot find elsewhere to `offset`, and returns its size.
fn store(tracee: &Tracee, mapping: &Mapping, file: &File, offset: u64) -> io::Result<u64> {
    let (start, touched) = (mapping.addresses.start, tracee.touched_pages(mapping)?);
    let copy = |pages: Range<u64>| {
        // Pages beyond the end of a mapped file cannot be read.
        pages.step_by(PAGE as usize).try_for_each(|page| match tracee.read(page, PAGE as usize) {
            Ok(bytes) if bytes != [0; PAGE as usize] => {
                file.write_all_at(&bytes, offset + (page - start))
            }
            _ => Ok(()),
        })
    };
    if !mapping.has_file {
        return touched.into_iter().try_for_each(copy).map(|()| mapping.size());
    }
    let is_changed = mapping.is_writable || !(mapping.is_executable || touched.is_empty());
    let size = match mapping.offset {
        _ if mapping.file.is_none() || is_changed => mapping.size(),
        // The first page has the build ID, with which a debugger checks that it has the right file.
        0 => PAGE,
        _ => 0,
    };
    copy(start..start + size).map(|()| size)
}

fn notes(stopped: &StoppedProcess<'_>, mappings: &[Mapping]) -> Vec<u8> {
    let StoppedProcess { process, signal, .. } = *stopped;
    let mut notes = Vec::new();
    let mut add = |kind: NoteType, contents: &[u8]| {
        let head = CStructBuilder::default().u32(5).u32(contents.len() as u32).u32(kind.0);
        notes.extend(head.bytes(b"CORE").pad_to(20).bytes(contents).0);
        notes.resize(notes.len().next_multiple_of(4), 0);
    };
    add(NT_PRPSINFO, &process_info(process).0);
    add(NT_AUXV, bytemuck::cast_slice(&process.memory.borrow().auxiliary_vector));
    add(NT_FILE, &mapped_files(mappings).0);
    for (tid, thread) in stopped.threads() {
        add(NT_PRSTATUS, &thread_status(process, tid, &thread.registers, signal).0);
        let is_loaded = process.tracee.loaded.get() == Some(tid);
        let loaded = is_loaded.then(|| process.tracee.extended_state().unwrap_or_default());
        if let Some(registers) = loaded.as_ref().unwrap_or(&thread.extended).get(..FXSAVE_SIZE) {
            add(NT_FPREGSET, registers);
        }
    }
    notes
}

/// Builds an `elf_prpsinfo`. Its two strings are cut so that each ends with a zero.
fn process_info(process: &Process) -> CStructBuilder {
    let name = process.executable.rsplit('/').next().unwrap_or_default();
    let info = CStructBuilder::default().bytes(b"\0R").pad_to(16).u32(USER).u32(USER);
    let info = info.u32(process.pid).u32(process.parent).u32(process.group).u32(process.session);
    let info = info.bytes(name.as_bytes()).pad_to(55).pad_to(56);
    info.bytes(process.arguments.join(" ").as_bytes()).pad_to(135).pad_to(136)
}

/// Builds an `elf_prstatus`.
fn thread_status(process: &Process, tid: Tid, it: &Registers, signal: i32) -> CStructBuilder {
    let status =
        CStructBuilder::default().u32(signal as u32).pad_to(12).u16(signal as u16).pad_to(32);
    let status = status.u32(tid).u32(process.parent).u32(process.group).u32(process.session);
    (status.pad_to(112))
        .words([it.r15, it.r14, it.r13, it.r12, it.rbp, it.rbx, it.r11, it.r10, it.r9, it.r8])
        .words([it.rax, it.rcx, it.rdx, it.rsi, it.rdi, it.orig_rax, it.rip, it.cs, it.eflags])
        .words([it.rsp, it.ss, it.fs_base, it.gs_base, it.ds, it.es, it.fs, it.gs])
        .u64(1)
}

/// Lists the addresses of the mapped files, and then their paths on the host.
fn mapped_files(mappings: &[Mapping]) -> CStructBuilder {
    let files = mappings.iter().filter_map(|it| Some((it, it.file.as_ref()?)));
    let places =
        files.clone().flat_map(|(it, _)| [it.addresses.start, it.addresses.end, it.offset / PAGE]);
    let table = CStructBuilder::default().words([files.clone().count() as u64, PAGE]).words(places);
    files.fold(table, |note, (_, path)| note.bytes(path.as_os_str().as_bytes()).bytes(&[0]))
}
