//! Bounds-checked access to a program's linear memory.

use super::WasiCallError;
use crate::maelstrom::running::Termination;

/// The memory of a program. All numbers in it are little-endian.
pub(crate) struct Memory<'a>(pub(crate) &'a mut [u8]);

impl Memory<'_> {
    /// Returns the bytes at an address.
    pub(crate) fn bytes(&self, at: u64, length: u64) -> Result<&[u8], WasiCallError> {
        self.0.get(range(at, length)).ok_or_else(outside)
    }

    /// Returns a mutable slice of `length` bytes, starting at address `at`.
    pub(crate) fn room(&mut self, at: u64, length: u64) -> Result<&mut [u8], WasiCallError> {
        self.0.get_mut(range(at, length)).ok_or_else(outside)
    }

    pub(crate) fn text(&self, at: u64, length: u64) -> Result<String, WasiCallError> {
        Ok(String::from_utf8_lossy(self.bytes(at, length)?).into_owned())
    }

    pub(crate) fn u8(&self, at: u64) -> Result<u8, WasiCallError> {
        Ok(self.bytes(at, 1)?[0])
    }

    pub(crate) fn u16(&self, at: u64) -> Result<u16, WasiCallError> {
        Ok(u16::from_le_bytes(self.array(at)?))
    }

    pub(crate) fn u32(&self, at: u64) -> Result<u32, WasiCallError> {
        Ok(u32::from_le_bytes(self.array(at)?))
    }

    pub(crate) fn u64(&self, at: u64) -> Result<u64, WasiCallError> {
        Ok(u64::from_le_bytes(self.array(at)?))
    }

    fn array<const N: usize>(&self, at: u64) -> Result<[u8; N], WasiCallError> {
        let bytes = self.bytes(at, N as u64)?;
        Ok(bytes.try_into().expect("the slice has N bytes"))
    }

    pub(crate) fn put(&mut self, at: u64, bytes: &[u8]) -> Result<(), WasiCallError> {
        self.room(at, bytes.len() as u64)?.copy_from_slice(bytes);
        Ok(())
    }

    pub(crate) fn put_u32(&mut self, at: u64, number: u32) -> Result<(), WasiCallError> {
        self.put(at, &number.to_le_bytes())
    }

    pub(crate) fn put_u64(&mut self, at: u64, number: u64) -> Result<(), WasiCallError> {
        self.put(at, &number.to_le_bytes())
    }

    /// Reads an array of `iovec`s as `(address, length)` pairs.
    pub(crate) fn buffers(&self, list: u64, count: u64) -> Result<Vec<(u64, u64)>, WasiCallError> {
        let buffer = |index: u64| {
            let at = list + 8 * index;
            Ok((u64::from(self.u32(at)?), u64::from(self.u32(at + 4)?)))
        };
        (0..count).map(buffer).collect()
    }
}

fn range(at: u64, length: u64) -> std::ops::Range<usize> {
    let end = at.saturating_add(length);
    let [at, end] = [at, end].map(|offset| usize::try_from(offset).unwrap_or(usize::MAX));
    at..end
}

fn outside() -> WasiCallError {
    let why = "it passed an address outside its memory to a system call";
    WasiCallError::Stopped(Termination::Failed(why.into()))
}
