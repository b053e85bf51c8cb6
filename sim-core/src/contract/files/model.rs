//! Lets a simulated operating system replace the engine's flat directory with its own model of a file system.
//!
//! The engine still decides when a call reaches the disk, whether a sync fails, and every random outcome of a crash.
//! The model decides which outcomes are possible. This interface is internal to `sim`.

use std::any::Any;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use super::FileOperation;
use crate::contract::decide::SurvivingWrites;
use crate::values::time::Time;

/// The state of a file system that outlives the processes that use it.
pub trait FileSystemModel: Any + Send + Sync {
    /// Executes the process's next call. Returns `false` if the process wrote that call directly to the disk, without
    /// going through this file system.
    fn execute(&self, call: &FileOperation, completion: Completion<'_>) -> bool;

    /// Reports the machine's monotonic clock before a kill or a power cut. A kernel keeps writing to its disk while its
    /// processes are idle, paused or dead, so the time of their last call does not say what is durable.
    fn set_clock(&self, _monotonic: Time) {}

    /// Discards the calls that a process had not made yet when it ended.
    fn end_process(&self);

    /// Cuts the power, after the process has ended.
    fn crash(&self, losses: &mut dyn Losses);

    /// Reports that the disk was replaced, so no further call will be executed.
    fn detach(&self);

    /// Returns calls that recreate the regular files, as a new process would see them.
    fn files(&self) -> Vec<FileOperation>;

    /// Returns the number of sectors in use after the next `calls` calls.
    fn sectors_after(&self, calls: usize) -> usize;

    /// Whether all unsynced writes have reserved their space, so that a full disk cannot make a sync fail.
    fn has_reserved_space(&self) -> bool;

    /// Inverts the bits of a sector. Returns `false` if the sector does not exist.
    fn rot(&self, sector: usize) -> bool;
}

/// What happens to a call if it is a sync.
pub enum Completion<'a> {
    /// It makes everything that it covers durable.
    Succeeds,
    /// It loses some of what it covers.
    Fails(&'a mut dyn Losses),
    /// It has no effect, because the process ends first.
    Interrupted,
}

/// Decides and records what a crash or a failed sync loses.
pub trait Losses {
    /// Chooses the prefix of `writes` unsynced writes that survives.
    fn choose(&mut self, writes: u64, may_tear: bool) -> SurvivingWrites;

    /// Returns the descriptions of the lost writes, if the run is traced.
    fn trace(&mut self) -> Option<&mut Vec<String>>;
}

/// The place on a machine's disk where a [`FileSystemModel`] can be attached.
#[derive(Default)]
pub struct MountPoint {
    model: OnceLock<Arc<dyn FileSystemModel>>,
    is_full: AtomicBool,
}

impl MountPoint {
    /// Returns the attached model, which `format` creates on the first call.
    ///
    /// # Panics
    ///
    /// Panics if a model of another type is attached.
    pub fn attach<M: FileSystemModel>(&self, format: impl FnOnce() -> M) -> Arc<M> {
        let model: Arc<dyn Any + Send + Sync> =
            Arc::<dyn FileSystemModel>::clone(self.model.get_or_init(|| Arc::new(format())));
        model.downcast().expect("a disk has one kind of file system")
    }

    /// Whether a fault has filled the disk.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.is_full.load(Ordering::Relaxed)
    }

    pub(crate) fn set_full(&self, is_full: bool) {
        self.is_full.store(is_full, Ordering::Relaxed);
    }

    pub(crate) fn model(&self) -> Option<&dyn FileSystemModel> {
        self.model.get().map(Arc::as_ref)
    }
}
