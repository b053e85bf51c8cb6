//! `execve`: loads an ELF file or a script from the simulated file system.
//!
//! The formats are those of elf(5), execve(2), and section 3.4 of the System V ABI for x86-64.

use std::rc::Rc;

use sim_os::{Access, FileKind, InodeId};

use crate::abi::{CStructBuilder, PAGE, field};
use crate::address_space::{PROGRAM_BASE, STACK, VDSO};
use crate::buffering::TerminalQueries;
use crate::calls::credentials::Credentials;
use crate::calls::memory::READ_WRITE;
use crate::calls::time::TICKS_PER_SECOND;
use crate::cpu::BASIC_FEATURES;
use crate::guest::Guest;
use crate::start::RepeatableStart;
use crate::termination::{SyscallError, SyscallResult, Termination, fail};
use crate::thread::Thread;
use crate::tracee::GUEST_END;

/// The number of bytes at the start of an executable that Linux reads to determine its format.
const HEAD: usize = 256;

/// The maximum nesting depth of `#!` interpreters.
const MAX_SCRIPTS: usize = 4;

const PROGRAM_HEADER_SIZE: usize = 56;
const AT_MINSIGSTKSZ: u64 = 51;

/// Whether these are the first bytes of a 64-bit little-endian ELF file for x86-64.
pub(crate) fn is_x86_64(head: &[u8]) -> bool {
    head.len() >= 64
        && head.starts_with(b"\x7fELF\x02\x01")
        && field(head, 18, 2) == u64::from(libc::EM_X86_64)
}

/// Parses the `#!` line of a script. Returns the interpreter's path, followed by its argument if there is one.
pub(crate) fn interpreter_line(head: &[u8]) -> Option<Vec<String>> {
    let line = head.strip_prefix(b"#!")?.split(|byte| *byte == b'\n').next()?;
    let blanks = [' ', '\t'];
    let words = str::from_utf8(line).ok()?.trim_matches(blanks).splitn(2, blanks);
    Some(words.map(|word| word.trim_matches(blanks).into()).collect())
}

struct ElfFile {
    ino: InodeId,
    is_relocatable: bool,
    entry: u64,
    headers_offset: u64,
    header_count: u64,
    /// The loadable segments, sorted by address. There is always at least one.
    segments: Vec<ElfSegment>,
    interpreter: Option<String>,
}

struct ElfSegment {
    protection: i32,
    offset: u64,
    address: u64,
    file_size: u64,
    size: u64,
}

impl ElfFile {
    /// Returns the page-aligned address range that the segments cover.
    fn span(&self) -> (u64, u64) {
        let end = self.segments.iter().map(|it| it.address + it.size).max().unwrap_or(0);
        (self.segments[0].address / PAGE * PAGE, end.next_multiple_of(PAGE))
    }
}

impl Guest {
    /// Replaces the program that the current process is running, as `execve` does. If this fails with an errno, the old
    /// program is left intact.
    pub(crate) fn execute(
        &mut self,
        path: &str,
        mut arguments: Vec<String>,
        environment: &[String],
    ) -> SyscallResult<()> {
        self.refuse_to_stop_faults(path)?;
        let program = self.find_program(path, &mut arguments)?;
        self.unbuffer_pypy(&mut arguments);
        let interpreter = match &program.interpreter {
            Some(path) => Some(self.open_executable(path).and_then(|ino| self.read_elf(ino))?),
            None => None,
        };
        let texts = arguments.iter().chain(environment).map(|text| text.len() as u64 + 9);
        if texts.sum::<u64>() > (STACK.end - STACK.start) / 4 {
            return fail(libc::E2BIG);
        }
        let texts = [&arguments[..], environment, &[path.into()]];
        self.replace_program(&program, interpreter.as_ref(), texts).map_err(|abort| match abort {
            SyscallError::Errno(_) => {
                Termination::Unsupported(format!("{path} cannot be mapped into memory")).into()
            }
            other => other,
        })
    }

    /// Finds the ELF file to execute for `path`. If `path` is a script, follows the chain of `#!` interpreters, and
    /// updates `arguments` for each interpreter.
    fn find_program(&mut self, path: &str, arguments: &mut Vec<String>) -> SyscallResult<ElfFile> {
        let mut path = path.to_owned();
        for _ in 0..=MAX_SCRIPTS {
            let ino = self.open_executable(&path)?;
            let Some(line) = interpreter_line(&self.machine.fs().read(ino, 0, HEAD)?) else {
                return self.read_elf(ino);
            };
            let script = std::mem::replace(&mut path, line[0].clone());
            arguments.splice(..arguments.len().min(1), line.into_iter().chain([script]));
        }
        fail(libc::ELOOP)
    }

    fn open_executable(&mut self, path: &str) -> SyscallResult<InodeId> {
        self.prepare_lookup(path)?;
        let fs = self.machine.fs();
        let ino = fs.resolve(self.process.directory, path, true)?;
        fs.check_access(ino, Access::EXECUTE)?;
        let metadata = fs.metadata(ino);
        let is_executable = metadata.kind == FileKind::File && metadata.permissions & 0o100 != 0;
        if is_executable { Ok(ino) } else { fail(libc::EACCES) }
    }

    fn read_elf(&mut self, ino: InodeId) -> SyscallResult<ElfFile> {
        let fs = self.machine.fs();
        let (head, length) = (fs.read(ino, 0, HEAD)?, fs.metadata(ino).length);
        if !is_x86_64(&head) || field(&head, 54, 2) != PROGRAM_HEADER_SIZE as u64 {
            return fail(libc::ENOEXEC);
        }
        let kind = field(&head, 16, 2) as u16;
        let mut elf = ElfFile {
            ino,
            is_relocatable: kind == libc::ET_DYN,
            entry: field(&head, 24, 8),
            headers_offset: field(&head, 32, 8),
            header_count: field(&head, 56, 2),
            segments: Vec::new(),
            interpreter: None,
        };
        let headers =
            fs.read(ino, elf.headers_offset, elf.header_count as usize * PROGRAM_HEADER_SIZE)?;
        for header in headers.chunks_exact(PROGRAM_HEADER_SIZE) {
            let [offset, address, file_size, size] = [8, 16, 32, 40].map(|at| field(header, at, 8));
            match field(header, 0, 4) as u32 {
                libc::PT_LOAD => {
                    let is_valid = offset % PAGE == address % PAGE
                        && file_size <= size
                        && (file_size == 0 || offset.saturating_add(file_size) <= length)
                        && address.saturating_add(size) < GUEST_END;
                    if !is_valid {
                        return fail(libc::ENOEXEC);
                    }
                    // Convert `p_flags` to `PROT_*` flags, which have the read and execute bits in the opposite order.
                    let protection =
                        ((field(header, 4, 4) as u32).reverse_bits() >> 29).cast_signed();
                    elf.segments.push(ElfSegment { protection, offset, address, file_size, size });
                }
                libc::PT_INTERP => {
                    let path = fs.read(ino, offset, file_size.min(PAGE) as usize)?;
                    elf.interpreter =
                        Some(String::from_utf8_lossy(&path).trim_end_matches('\0').into());
                }
                _ => {}
            }
        }
        elf.segments.sort_by_key(|segment| segment.address);
        let is_program = [libc::ET_EXEC, libc::ET_DYN].contains(&kind) && !elf.segments.is_empty();
        if is_program { Ok(elf) } else { fail(libc::ENOEXEC) }
    }

    /// Discards the current program, and loads the new one. `texts` holds the arguments, the environment, and the path
    /// that was executed.
    fn replace_program(
        &mut self,
        program: &ElfFile,
        interpreter: Option<&ElfFile>,
        texts: [&[String]; 3],
    ) -> SyscallResult<()> {
        let name = texts[2][0].rsplit('/').next().unwrap_or_default();
        self.remember_lock_cycle();
        self.release_robust_mutexes_of_process();
        self.stop_borrowing_memory()?;
        let is_repeatable = interpreter.is_some() && self.begin_loading_libraries(texts);
        let pid = self.process.pid;
        let mut thread = Thread::new(pid, self.tracee.reset()?, name.into());
        thread.signals.mask = self.thread().signals.mask;
        thread.settings = self.thread().settings.clone();
        self.process.arguments = texts[0].into();
        self.process.environment = texts[1].into();
        self.process.memory = Rc::default();
        self.shared_memory.may_be_unmapped = true;
        self.process.terminal_queries = TerminalQueries::default();
        self.process.signals.exec();
        self.process.timers.exec();
        self.update_credentials_for(program.ino);
        std::mem::take(&mut self.process.aio)
            .into_values()
            .for_each(|it| it.close(&mut self.machine));
        self.process.descriptors.exec(&mut self.machine);
        self.process.executable = self.machine.fs().path_of(program.ino).unwrap_or_default();

        self.map_vdso()?;
        let base = if program.is_relocatable { PROGRAM_BASE } else { 0 };
        self.map_segments(program, base)?;
        let heap = base + program.span().1;
        self.process.memory.borrow_mut().heap = heap..heap;
        let entry = base.wrapping_add(program.entry);
        let mut interpreter_base = 0;
        if let Some(interpreter) = interpreter {
            if interpreter.is_relocatable {
                let place = self.process.memory.borrow().find(interpreter.span().1);
                interpreter_base = place.ok_or(SyscallError::Errno(libc::ENOMEM))?;
            }
            self.map_segments(interpreter, interpreter_base)?;
        }
        let first = &program.segments[0];
        let headers =
            (base + first.address).wrapping_sub(first.offset).wrapping_add(program.headers_offset);
        let auxiliary = [
            (libc::AT_PHDR, headers),
            (libc::AT_PHENT, PROGRAM_HEADER_SIZE as u64),
            (libc::AT_PHNUM, program.header_count),
            (libc::AT_BASE, interpreter_base),
            (libc::AT_ENTRY, entry),
        ];
        thread.registers.rsp = self.build_stack(texts, &auxiliary, is_repeatable)?;
        thread.registers.rip =
            interpreter.map_or(entry, |it| interpreter_base.wrapping_add(it.entry));
        self.remove_threads(pid);
        self.threads.insert(pid, thread);
        self.current = pid;
        self.tracee.loaded.set(Some(pid));
        Ok(())
    }

    fn map_segments(&mut self, elf: &ElfFile, base: u64) -> SyscallResult<()> {
        for ElfSegment { protection, offset, address, file_size, size } in &elf.segments {
            let (address, padding) = (base + address, address % PAGE);
            let (start, file_end) = (address - padding, address + file_size);
            let mut zeros = start;
            if *file_size > 0 {
                self.map_file(start, file_end - start, *protection, elf.ino, offset - padding)?;
                zeros = file_end.next_multiple_of(PAGE);
                if size > file_size && protection & libc::PROT_WRITE != 0 {
                    self.tracee.write(file_end, &vec![0; (zeros - file_end) as usize])?;
                }
            }
            if address + size > zeros {
                self.map_zeros(zeros, address + size - zeros, *protection)?;
            }
        }
        Ok(())
    }

    /// Builds the initial stack with the arguments, environment and auxiliary vector, and returns the stack pointer.
    /// If the start is repeatable, what differs between starts is [withheld](RepeatableStart::Libraries).
    fn build_stack(
        &mut self,
        texts: [&[String]; 3],
        of_program: &[(u64, u64)],
        is_repeatable: bool,
    ) -> SyscallResult {
        const PLATFORM: &[u8] = b"x86_64\0";
        const RANDOM: usize = 16;
        self.map_zeros(STACK.start, STACK.end - STACK.start, READ_WRITE)?;
        let mut data = [&self.entropy(RANDOM)?, PLATFORM].concat();
        let size = data.len() + texts.concat().iter().map(|text| text.len() + 1).sum::<usize>();
        let start = STACK.end - 8 - size as u64;
        let [arguments, environment, path] = texts.map(|texts| {
            let append = |text: &String| {
                let address = start + data.len() as u64;
                data.extend(text.bytes().chain([0]));
                address
            };
            texts.iter().map(append).collect::<Vec<u64>>()
        });
        if is_repeatable {
            let offset = |address: &u64| (address - start) as usize;
            let end = offset(environment.first().unwrap_or(&path[0]));
            let withheld = data[..end].to_vec();
            self.process.start = Some(RepeatableStart::Libraries { address: start, withheld });
            data[..RANDOM].fill(0);
            // The loader names the program in its errors.
            data[arguments.get(1).map_or(end, offset)..end].fill(0);
        }
        let Credentials { users, groups, .. } = self.process.credentials;
        let of_machine = [
            (libc::AT_SYSINFO_EHDR, VDSO),
            (libc::AT_PAGESZ, PAGE),
            (libc::AT_CLKTCK, TICKS_PER_SECOND),
            (libc::AT_HWCAP, BASIC_FEATURES.into()),
            (AT_MINSIGSTKSZ, libc::MINSIGSTKSZ as u64),
            (libc::AT_UID, users.real.into()),
            (libc::AT_EUID, users.effective.into()),
            (libc::AT_GID, groups.real.into()),
            (libc::AT_EGID, groups.effective.into()),
            (libc::AT_SECURE, 0),
            (libc::AT_RANDOM, start),
            (libc::AT_PLATFORM, start + RANDOM as u64),
            (libc::AT_EXECFN, path[0]),
            (libc::AT_NULL, 0),
        ];
        let table = CStructBuilder::default().u64(arguments.len() as u64).words(arguments).u64(0);
        let auxiliary =
            of_program.iter().chain(&of_machine).flat_map(|(key, value)| [*key, *value]);
        self.process.memory.borrow_mut().auxiliary_vector = auxiliary.clone().collect();
        let table = table.words(environment).u64(0).words(auxiliary);
        let pointer = (start - table.0.len() as u64) & !15;
        self.tracee.write(start, &data)?;
        self.tracee.write(pointer, &table.0)?;
        Ok(pointer)
    }
}
