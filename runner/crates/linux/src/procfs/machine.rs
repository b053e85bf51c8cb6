//! The files of `/proc` and `/sys` that describe the whole machine.

use sim_core::internal::hash::content;

use super::{Entries, file};
use crate::abi::SECOND;
use crate::calls::system::{MEMORY, RELEASE};
use crate::calls::time::TICKS_PER_SECOND;
use crate::cpu::PROCESSORS;
use crate::guest::Guest;

/// The files that consist of one fixed line.
const CONSTANTS: &[(&str, &str)] = &[
    ("proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled"),
    ("proc/diskstats", "   0       1 vda 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0"),
    ("proc/swaps", "Filename\tType\tSize\tUsed\tPriority"),
    ("proc/sys/crypto/fips_enabled", "0"),
    ("proc/sys/fs/aio-max-nr", "65536"),
    ("proc/sys/fs/file-max", "1048576"),
    ("proc/sys/fs/file-nr", "0\t0\t1048576"),
    ("proc/sys/fs/nr_open", "1048576"),
    ("proc/sys/fs/pipe-max-size", "65536"),
    ("proc/sys/kernel/cap_last_cap", "40"),
    ("proc/sys/kernel/core_pattern", "core"),
    ("proc/sys/kernel/ngroups_max", "65536"),
    ("proc/sys/kernel/osrelease", RELEASE),
    ("proc/sys/kernel/ostype", "Linux"),
    ("proc/sys/kernel/pid_max", "4194304"),
    ("proc/sys/net/core/rmem_max", "212992"),
    ("proc/sys/net/core/somaxconn", "4096"),
    ("proc/sys/net/core/wmem_max", "212992"),
    ("proc/sys/net/ipv4/ip_local_port_range", "32768\t65535"),
    ("proc/sys/net/ipv4/tcp_fastopen", "0"),
    ("proc/sys/vm/max_map_count", "65530"),
    ("proc/sys/vm/overcommit_memory", "1"),
    ("proc/sys/vm/swappiness", "0"),
    ("sys/kernel/mm/transparent_hugepage/defrag", "always defer defer+madvise madvise [never]"),
    ("sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]"),
];

/// The source, mount point and type of each file system.
const MOUNTS: [[&str; 3]; 4] = [
    ["/dev/vda", "/", "ext4"],
    ["tmpfs", "/dev/shm", "tmpfs"],
    ["proc", "/proc", "proc"],
    ["sysfs", "/sys", "sysfs"],
];

pub(super) fn mounts() -> String {
    MOUNTS.map(|[source, path, kind]| format!("{source} {path} {kind} rw 0 0\n")).concat()
}

pub(super) fn mount_info() -> String {
    (1..)
        .zip(MOUNTS)
        .map(|(id, [source, path, kind])| {
            format!("{id} 1 0:{id} / {path} rw - {kind} {source} rw\n")
        })
        .collect()
}

/// Describes the processor that `cpuid` presents.
fn processor(index: u32) -> String {
    format!(
        "processor\t: {index}\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 44\n\
         model name\t: Simulated x86-64\nstepping\t: 2\ncpu MHz\t\t: 1000.000\n\
         cache size\t: 8192 KB\nphysical id\t: 0\nsiblings\t: {PROCESSORS}\ncore id\t\t: {index}\n\
         cpu cores\t: {PROCESSORS}\nflags\t\t: fpu tsc cx8 cmov clflush mmx fxsr sse sse2 syscall \
         nx rdtscp lm pni pclmulqdq ssse3 cx16 sse4_1 sse4_2 popcnt aes lahf_lm\n\n"
    )
}

fn memory() -> String {
    let free =
        ["MemTotal", "MemFree", "MemAvailable"].map(|it| format!("{it}: {} kB\n", MEMORY >> 10));
    free.concat()
        + &["Buffers", "Cached", "SwapTotal", "SwapFree"].map(|it| format!("{it}: 0 kB\n")).concat()
}

impl Guest {
    pub(super) fn machine_files(&self) -> Entries {
        let ticks = self.clock.monotonic() / (SECOND / TICKS_PER_SECOND);
        let booted = self.clock.date().saturating_sub(self.clock.monotonic()) / SECOND;
        let idle = |name: &str, count: u32| {
            format!("cpu{name} 0 0 0 {} 0 0 0 0 0 0\n", ticks * u64::from(count))
        };
        let each: String = (0..PROCESSORS).map(|index| idle(&index.to_string(), 1)).collect();
        let uuid = |id: u64| format!("{:08x}-0000-4000-8000-{:012x}\n", id >> 32, id as u32);
        let mut entries = vec![
            file("proc/cpuinfo", (0..PROCESSORS).map(processor).collect::<String>()),
            file("proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4\n"),
            file(
                "proc/loadavg",
                format!("0.00 0.00 0.00 1/{} {}\n", self.threads.len(), self.last_tid),
            ),
            file("proc/meminfo", memory()),
            file("proc/mounts", mounts()),
            file("proc/stat", format!("{}{each}ctxt 0\nbtime {booted}\n", idle(" ", PROCESSORS))),
            file("proc/sys/kernel/hostname", format!("{}\n", self.options.hostname())),
            file("proc/sys/kernel/random/boot_id", uuid(self.boot_id)),
            file("proc/sys/kernel/random/uuid", uuid(content(&(self.boot_id, self.clock.now)))),
            file("proc/uptime", format!("{}.{:02} 0.00\n", ticks / 100, ticks % 100)),
            file("proc/version", format!("Linux version {RELEASE} (sim) #1 SMP\n")),
            file("proc/vmstat", "pgfault 0\npgmajfault 0\npswpin 0\npswpout 0\n"),
        ];
        let mut add = |path: String, line: &str| entries.push(file(path, format!("{line}\n")));
        CONSTANTS.iter().for_each(|(path, line)| add((*path).into(), line));
        for name in ["online", "possible", "present"] {
            add(format!("sys/devices/system/cpu/{name}"), &format!("0-{}", PROCESSORS - 1));
        }
        for index in 0..PROCESSORS {
            for (name, value) in
                [("core_id", index), ("physical_package_id", 0), ("thread_siblings_list", index)]
            {
                add(
                    format!("sys/devices/system/cpu/cpu{index}/topology/{name}"),
                    &value.to_string(),
                );
            }
        }
        for it in &self.sockets.interfaces {
            add(
                format!("sys/class/net/{}/address", it.name),
                &it.hardware_address.map(|byte| format!("{byte:02x}")).join(":"),
            );
            add(format!("sys/class/net/{}/mtu", it.name), &it.mtu.to_string());
        }
        entries
    }
}
