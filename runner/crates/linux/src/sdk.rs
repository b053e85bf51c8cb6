//! Receives the output of Antithesis's SDKs, through their native library or through a file.

mod library;
mod records;
mod shared_object;

use sim_os::{BuiltinFsEntry, Device, FileHandle, FileSystem, InodeId, PauseMode, ResourceLimit};

pub(crate) use self::records::RecordAssembler;
use crate::guest::{Guest, GuestOptions};
use crate::notices::Notice;
use crate::termination::{SyscallError, SyscallResult, Termination, unsupported};
use crate::tracee::Registers;

/// The directory in which programs without an SDK append their records to `sdk.jsonl`.
pub const SDK_DIRECTORY: &str = "/dev/sim/output";

/// The environment variables that tell programs where to write their records, with values that any guest recognises.
pub const SDK_VARIABLES: [(&str, &str); 2] = [
    ("ANTITHESIS_OUTPUT_DIR", SDK_DIRECTORY),
    ("ANTITHESIS_SDK_LOCAL_OUTPUT", "/dev/sim/output/sdk.jsonl"),
];

/// The variable that names the program with which a test asks for a period without faults, and the stub that takes its place.
pub const STOP_FAULTS: (&str, &str) = ("ANTITHESIS_STOP_FAULTS", "/dev/sim/stop-faults");

/// The path at which every SDK looks for the library.
const LIBRARY: &str = "usr/lib/libvoidstar.so";

/// The system call with which the library delivers a record. Unlike a write, it needs no descriptor, which the program
/// could close or run out of. Linux does not use this number, which spells "sim".
const RECORD_CALL: u32 = 0x0073_696d;

/// The first bytes of every record that holds an assertion.
const ASSERTION_START: &[u8] = br#"{"antithesis_assert":"#;

/// The first bytes of the signal `setup_complete`.
const SETUP_START: &[u8] = br#"{"antithesis_setup":"#;

/// Installs the output directory, and the library in place of any that the host has.
pub(crate) fn install(fs: &mut FileSystem, options: &GuestOptions) -> sim_os::Result<()> {
    let Some(channel) = options.sdk_channel else { return Ok(()) };
    let directory = SDK_DIRECTORY.trim_start_matches('/');
    fs.install(directory, BuiltinFsEntry::Directory)?;
    fs.install(
        &format!("{directory}/sdk.jsonl"),
        BuiltinFsEntry::Device(Device::Channel(channel)),
    )?;
    fs.install(STOP_FAULTS.1.trim_start_matches('/'), BuiltinFsEntry::Program(Vec::new()))?;
    fs.install(LIBRARY, BuiltinFsEntry::File(library::build(options.pauses != PauseMode::Off)))
}

impl Guest {
    /// Handles a program that would not find the library or the output file, and so would lose its assertions.
    pub(crate) fn note_sdk_lookup(&mut self, path: &str) -> SyscallResult<()> {
        if self.options.sdk_channel.is_some() {
            return Ok(());
        }
        // This is what a shell makes of `$ANTITHESIS_OUTPUT_DIR/sdk.jsonl` if the variable is not set.
        if path == "/sdk.jsonl" {
            self.notices.push(Notice::MissingSdkLibrary);
        } else if path.strip_prefix('/') == Some(LIBRARY) || path.starts_with(SDK_DIRECTORY) {
            self.demand_sdk_channel()?;
        }
        Ok(())
    }

    /// Opens the channel for records if the machine has one on demand, and otherwise reports that they would be lost.
    fn demand_sdk_channel(&mut self) -> SyscallResult<()> {
        self.options.sdk_channel = self.options.sdk_channel_on_demand;
        match self.options.sdk_channel {
            Some(_) => install(self.machine.fs(), &self.options)?,
            None => self.notices.push(Notice::MissingSdkLibrary),
        }
        Ok(())
    }

    /// Ends the run if a program executes the stub, because it would then rely on a period without faults.
    pub(crate) fn refuse_to_stop_faults(&self, path: &str) -> SyscallResult<()> {
        if path != STOP_FAULTS.1 || self.options.sdk_channel.is_none() {
            return Ok(());
        }
        let why = format!(
            "it called `${}`, but sim cannot grant a period without faults; make that check in an \
             `eventually_` command instead",
            STOP_FAULTS.0
        );
        Err(Termination::Unsupported(why).into())
    }

    /// Returns the inode of an open file if that is a `.jsonl` file below the output directory, besides `sdk.jsonl`.
    fn other_output_file(&mut self, handle: FileHandle) -> Option<InodeId> {
        let ino = self.machine.ino(handle)?;
        let path = self.machine.fs().path_of(ino)?;
        (path.ends_with(".jsonl") && path.strip_prefix(SDK_DIRECTORY)?.starts_with('/'))
            .then_some(ino)
    }

    pub(crate) fn is_sdk_file(&self, handle: FileHandle) -> bool {
        let channel = self.machine.writable_channel(handle);
        channel.is_some() && channel == self.options.sdk_channel
    }

    /// Handles a system call whose number Linux does not define.
    pub(crate) fn sdk_call(&mut self) -> SyscallResult {
        let is_record = self.thread().registers.orig_rax == u64::from(RECORD_CALL);
        let Some(channel) = self.options.sdk_channel.filter(|_| is_record) else {
            return unsupported("");
        };
        let Registers { rdi: address, rsi: length, .. } = self.thread().registers;
        self.machine.charge(ResourceLimit::LogBytes, length.min(u32::MAX.into()))?;
        let record = self.tracee.read(address, length as usize).map_err(|error| match error {
            // The function has no result, so an error code would lose the record unnoticed.
            SyscallError::Errno(_) => {
                Termination::Unsupported("it passed an invalid address to `fuzz_json_data`".into())
                    .into()
            }
            other => other,
        })?;
        self.machine.send_to_channel(channel, &record)?;
        Ok(0)
    }

    /// Takes the bytes and returns `true` if `handle` is an output file of the SDKs.
    pub(crate) fn write_sdk_output(
        &mut self,
        handle: FileHandle,
        bytes: &[u8],
    ) -> SyscallResult<bool> {
        if bytes.starts_with(ASSERTION_START) && self.options.sdk_channel.is_none() {
            self.demand_sdk_channel()?;
        }
        let Some(channel) = self.options.sdk_channel else { return Ok(false) };
        if let Some(file) = self.other_output_file(handle) {
            // The program may read such a file again, so it is written too.
            for record in self.other_sdk_records.entry(file).or_default().write(self.current, bytes)
            {
                self.machine.send_to_channel(channel, &record)?;
            }
            return Ok(false);
        }
        if !self.is_sdk_file(handle) {
            // An assertion must not be lost because its program has misspelt the name of the file.
            let is_record =
                |it: &[u8]| it.starts_with(ASSERTION_START) || it.starts_with(SETUP_START);
            if is_record(bytes) {
                let records = RecordAssembler::default().write(self.current, bytes);
                for record in records.iter().filter(|it| is_record(it)) {
                    self.machine.send_to_channel(channel, record)?;
                }
            }
            return Ok(false);
        }
        self.machine.charge(ResourceLimit::LogBytes, bytes.len() as u64)?;
        for record in self.sdk_records.write(self.current, bytes) {
            self.machine.send_to_channel(channel, &record)?;
        }
        Ok(true)
    }
}
