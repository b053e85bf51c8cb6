//! Classifies the system calls that have no implementation.

use libc::{EINVAL, EMFILE, ENOSYS, EPERM};
use syscalls::Sysno;

use crate::termination::{SyscallResult, decline, fail, unsupported};

/// Returns the fixed result of a call, or `None` if the call is not classified here.
#[rustfmt::skip]
pub(super) fn answer(call: Sysno) -> Option<SyscallResult> {
    use Sysno::*;
    Some(match call {
        // Nothing is swapped out, and the disk has no priorities.
        mlock | mlock2 | munlock | mlockall | munlockall | ioprio_set | ioprio_get => Ok(0),

        // Libraries replace these newer calls with older ones that do the same, so the program sees no difference.
        clone3 | rseq | statx | faccessat2 | fchmodat2 => fail(ENOSYS),

        // The simulated processor has no protection keys.
        pkey_alloc | pkey_free | pkey_mprotect => fail(ENOSYS),

        // Linux has removed these calls, or never had them on x86-64.
        uselib | _sysctl | create_module | get_kernel_syms | query_module | nfsservctl | getpmsg
        | putpmsg | afs_syscall | tuxcall | security | set_thread_area | get_thread_area
        | lookup_dcookie | epoll_ctl_old | epoll_wait_old | vserver => fail(ENOSYS),

        // These are newer than Linux 6.1.
        cachestat | map_shadow_stack | futex_wake | futex_wait | futex_requeue | statmount
        | listmount | lsm_get_self_attr | lsm_set_self_attr | lsm_list_modules | mseal | setxattrat
        | getxattrat | listxattrat | removexattrat | open_tree_attr | file_getattr | file_setattr
        | uretprobe | uprobe => decline(ENOSYS, ""),

        // Older kernels that are still in use lack these.
        copy_file_range | openat2 | pidfd_open | pidfd_getfd | pidfd_send_signal | process_madvise
        | process_mrelease | futex_waitv | io_pgetevents => decline(ENOSYS, ""),

        // A kernel can be built without these, and containers often block them.
        io_uring_setup | io_uring_enter | io_uring_register | get_mempolicy | set_mempolicy
        | set_mempolicy_home_node | mbind | migrate_pages | move_pages | add_key | request_key
        | keyctl | perf_event_open | bpf | userfaultfd | seccomp | landlock_create_ruleset
        | landlock_add_rule | landlock_restrict_self | memfd_secret | kcmp | modify_ldt | sysfs
        | name_to_handle_at | quotactl | quotactl_fd | fanotify_init
        | fanotify_mark => decline(ENOSYS, ""),

        // These need privileges, at least in a container.
        ptrace | process_vm_readv | process_vm_writev | syslog | vhangup
        | pivot_root | chroot | acct | settimeofday | clock_settime | mount | umount2 | swapon
        | swapoff | reboot | sethostname | setdomainname | iopl | ioperm | init_module
        | finit_module | delete_module | kexec_load | kexec_file_load | unshare | setns
        | open_by_handle_at | open_tree | move_mount | fsopen | fsconfig | fsmount | fspick
        | mount_setattr => decline(EPERM, ""),

        // The user has reached `fs.inotify.max_user_instances`, so no descriptor is an instance.
        inotify_init | inotify_init1 => decline(EMFILE, ""),
        inotify_add_watch | inotify_rm_watch => fail(EINVAL),

        // Not every kind of file can be spliced. Go only falls back to copying after this error.
        splice => decline(EINVAL, ""),

        // Every Linux has these, so a program need not cope with an error.
        msgget | msgsnd | msgrcv | msgctl | mq_open
        | mq_unlink | mq_timedsend | mq_timedreceive | mq_notify | mq_getsetattr | getdents
        | ustat | tee | vmsplice | remap_file_pages | execveat | personality
        | rt_sigqueueinfo | rt_tgsigqueueinfo | restart_syscall | get_robust_list | timer_getoverrun
        | adjtimex | clock_adjtime | sched_rr_get_interval => unsupported(""),

        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_call_of_linux_is_implemented_or_classified() {
        let is_implemented = |call: Sysno| {
            [' ', '\n']
                .iter()
                .any(|end| include_str!("../calls.rs").contains(&format!("Sysno::{call}{end}")))
        };
        let missing: Vec<Sysno> = Sysno::iter()
            .filter(|call| !is_implemented(*call) && answer(*call).is_none())
            .collect();
        assert_eq!(missing, []);
    }
}
