//! What a machine keeps when its processes are killed, and loses when its power is cut.

use std::collections::BTreeMap;

use sim_os::Disk;
use sim_os::net::TimeWaitTable;

use crate::calls::segments::SharedMemorySegment;
use crate::calls::semaphores::Semaphores;
use crate::guest::Guest;
use crate::thread::Tid;

/// The kernel's state outside the file system.
struct KernelMemory {
    booted_at: Option<u64>,
    boot_id: u64,
    last_tid: Tid,
    segments: BTreeMap<i32, SharedMemorySegment>,
    last_segment: u64,
    semaphores: Semaphores,
    time_wait: TimeWaitTable,
}

impl Guest {
    /// Kills all processes, after the simulation has ended the node with a `kill` fault. The next guest on the same
    /// [`Disk`] continues with this machine's uptime, process IDs, shared memory, semaphores and closed connections.
    ///
    /// [`take_packets`](Self::take_packets) then returns the packets that close the connections.
    pub fn kill_all(&mut self) {
        if !self.is_container() {
            self.machine.fs().keep_shared_memory();
        }
        let jobs: Vec<_> =
            self.processes().filter(|it| it.pid != self.init).map(|it| it.job).collect();
        jobs.into_iter().for_each(|job| self.kill_job(job));
        // Only writing back a mapping can fail here, and the disk no longer accepts this guest's writes.
        let _ = self.run();
        self.reset_container();
        self.machine.fs().disk().keep_in_memory(KernelMemory {
            booted_at: self.clock.booted_at,
            boot_id: self.boot_id,
            last_tid: self.last_tid,
            segments: std::mem::take(&mut self.shared_memory.segments),
            last_segment: self.shared_memory.last_number,
            semaphores: std::mem::take(&mut self.semaphores),
            time_wait: self.sockets.network.replace_time_wait(TimeWaitTable::default()),
        });
    }

    /// Continues from the state that [`kill_all`](Self::kill_all) left, unless the machine has rebooted since.
    pub(crate) fn resume(mut self, disk: &Disk) -> Self {
        if let Some(memory) = disk.take_from_memory::<KernelMemory>() {
            self.clock.booted_at = memory.booted_at;
            self.boot_id = memory.boot_id;
            self.last_tid = memory.last_tid;
            self.shared_memory.segments = memory.segments;
            self.shared_memory.last_number = memory.last_segment;
            self.semaphores = memory.semaphores;
            self.sockets.network.replace_time_wait(memory.time_wait);
        }
        self
    }
}
