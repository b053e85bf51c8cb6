//! The descriptor table of a process.

use std::collections::BTreeMap;

use crate::{Errno, Handle, Limit, Machine, Result};

/// Descriptors that do not count towards the limit: the standard streams, and WASI's root directory.
const PREOPENED: u64 = 4;

/// The descriptors of a process. Each holds one reference to its [`Handle`].
pub struct Descriptors(BTreeMap<u32, Slot>);

struct Slot {
    handle: Handle,
    closes_on_exec: bool,
}

impl Descriptors {
    /// A table with standard input, output and error.
    pub fn standard(machine: &mut Machine) -> Self {
        let slot = |handle| Slot { handle, closes_on_exec: false };
        Self((0..).zip(machine.standard_streams().map(slot)).collect())
    }

    /// The open file behind a descriptor.
    pub fn get(&self, descriptor: u32) -> Result<Handle> {
        Ok(self.0.get(&descriptor).ok_or(Errno::BadF)?.handle)
    }

    /// Takes over a reference to a handle, and returns the lowest descriptor that was free.
    pub fn insert(&mut self, handle: Handle, closes_on_exec: bool) -> Result<u32> {
        self.insert_from(0, handle, closes_on_exec)
    }

    fn insert_from(&mut self, lowest: u32, handle: Handle, closes_on_exec: bool) -> Result<u32> {
        Limit::Descriptors.check((self.0.len() as u64 + 1).saturating_sub(PREOPENED))?;
        let taken = self.0.range(lowest..).zip(lowest..).take_while(|((used, _), at)| *used == at);
        let free = taken.last().map_or(lowest, |(_, last)| last + 1);
        self.0.insert(free, Slot { handle, closes_on_exec });
        Ok(free)
    }

    /// Copies a descriptor to the first free one from `lowest` on.
    pub fn duplicate(
        &mut self,
        machine: &mut Machine,
        descriptor: u32,
        lowest: u32,
        closes_on_exec: bool,
    ) -> Result<u32> {
        let handle = self.get(descriptor)?;
        machine.retain(handle);
        self.insert_from(lowest, handle, closes_on_exec)
    }

    /// Copies a descriptor to `target`, which is closed first if it is open.
    pub fn replace(
        &mut self,
        machine: &mut Machine,
        descriptor: u32,
        target: u32,
        closes_on_exec: bool,
    ) -> Result<()> {
        let handle = self.get(descriptor)?;
        machine.retain(handle);
        if let Some(old) = self.0.insert(target, Slot { handle, closes_on_exec }) {
            machine.release(old.handle);
        }
        Ok(())
    }

    /// Closes a descriptor.
    pub fn close(&mut self, machine: &mut Machine, descriptor: u32) -> Result<()> {
        machine.release(self.0.remove(&descriptor).ok_or(Errno::BadF)?.handle);
        Ok(())
    }

    /// Whether a descriptor is closed when the process executes another program.
    pub fn closes_on_exec(&mut self, descriptor: u32) -> Result<&mut bool> {
        Ok(&mut self.0.get_mut(&descriptor).ok_or(Errno::BadF)?.closes_on_exec)
    }

    /// Closes the descriptors that a new program does not inherit.
    pub fn exec(&mut self, machine: &mut Machine) {
        self.0.retain(|_, slot| {
            if slot.closes_on_exec {
                machine.release(slot.handle);
            }
            !slot.closes_on_exec
        });
    }
}
