//! Starts programs on a machine whose files come from a container's image.

mod processes;
mod root;
mod tree;
mod users;

use std::net::Ipv4Addr;

use sim_os::net::TimeWaitTable;
use sim_os::{Caller, Disk, FileKind, FileSystem, InodeId, Owner, SharedVolume};

pub use self::root::ContainerRoot;
pub(crate) use self::root::Contents;
pub use self::tree::FileTree;
pub use self::users::ContainerUser;
use crate::calls::credentials::Credentials;
use crate::calls::semaphores::Semaphores;
use crate::guest::{Guest, GuestOptions, JobId};
use crate::image::{DEVICES, HOME};
use crate::sdk;
use crate::termination::{SyscallError, SyscallResult, Termination, fail};

/// How a program of a container starts.
#[derive(Clone, Debug)]
pub(crate) struct ProcessSettings {
    pub(crate) user: ContainerUser,
    pub(crate) directory: String,
}

/// Populates a new file system, and returns the working directory for programs of the host.
pub(crate) fn mount(
    fs: &mut FileSystem,
    root: &ContainerRoot,
    options: &GuestOptions,
    disk: &Disk,
) -> sim_os::Result<InodeId> {
    root.note_use();
    fs.use_stable_numbers();
    fs.use_container_root(root.is_writable());
    fs.equip_for_server();
    fs.mount_disk(disk)?;
    DEVICES.into_iter().try_for_each(|(path, device)| fs.install(path, device))?;
    // The programs of the host have a `/usr` of their own.
    fs.set_caller(Some(Caller { sees_host: true, ..Caller::default() }));
    sdk::install(fs, options)?;
    fs.set_caller(None);
    sdk::install(fs, options)?;
    Ok(fs.resolve(InodeId::ROOT, HOME, true).unwrap_or(InodeId::ROOT))
}

impl Guest {
    /// Mounts the volumes that a container shares with others. `volumes` are those of the whole project, by their numbers. Call
    /// this once, before the first program starts.
    pub fn mount_volumes(&mut self, volumes: &[SharedVolume]) -> Result<(), Termination> {
        let Some(root) = &self.image.container else { return Ok(()) };
        let name = &self.options.hosts[self.options.node as usize];
        root.mount_volumes(self.machine.fs(), name, volumes).map_err(|error| {
            SyscallError::from(error)
                .into_termination(|error| format!("its volumes cannot be mounted ({error})"))
        })
    }

    /// Applies what other containers have changed in the shared volumes. Call this at the start of each step.
    pub fn update_volumes(&mut self) -> Result<(), Termination> {
        self.machine.fs().apply_shared_changes().map_err(|error| {
            SyscallError::from(error).into_termination(|error| {
                format!("a file of a shared volume cannot be read ({error})")
            })
        })
    }

    /// Replaces the addresses that a container can send to, and the records of its name server. The peer of a packet is the
    /// index of its address, so each known address must keep its place.
    pub fn update_network(&mut self, addresses: Vec<Ipv4Addr>, names: Vec<(String, Ipv4Addr)>) {
        self.sockets.network.update_peers(addresses, names);
    }

    pub(crate) fn is_container(&self) -> bool {
        self.image.container.is_some()
    }

    /// Discards what a container keeps in memory, as its runtime does when the main program has ended.
    pub fn reset_container(&mut self) {
        if self.is_container() {
            self.main_job = None;
            self.machine.fs().clear_memory();
            self.shared_memory.segments.clear();
            self.semaphores = Semaphores::default();
            // Each start gets a new network namespace.
            self.close_released_files();
            self.sockets.network.replace_time_wait(TimeWaitTable::default());
        }
    }

    /// In a container, makes the new process of a program from the host the superuser, so that it can use all data.
    pub(crate) fn join_container_from_host(&mut self) {
        if self.is_container() {
            self.process.credentials = Credentials::new(Owner::ROOT, &[]);
            self.identify_caller();
        }
    }

    /// Loads a program of the image into the job that has just been created.
    pub(crate) fn load_in_container(
        &mut self,
        settings: &ProcessSettings,
        arguments: Vec<String>,
        environment: &[String],
    ) -> Result<JobId, Termination> {
        let ProcessSettings { user, directory } = settings;
        let name = arguments[0].clone();
        self.process.sees_host = false;
        self.process.credentials = Credentials::new(user.owner, &user.groups);
        let load = || {
            self.machine.fs().set_caller(None);
            let directory = self.machine.fs().resolve(InodeId::ROOT, directory, true)?;
            self.change_directory(directory)?;
            self.identify_caller();
            let path = self.search_path(&name, environment)?;
            self.execute(&path, arguments, environment)
        };
        load().map_err(|abort| {
            abort.into_termination(|error| {
                format!(
                    "`{name}` cannot be started in the container ({error}); check that the image has it and its \
                     interpreter, that it is executable, and that a script has a `#!` line and Unix line endings"
                )
            })
        })?;
        Ok(self.process.job)
    }

    fn search_path(&mut self, name: &str, environment: &[String]) -> SyscallResult<String> {
        if name.contains('/') {
            return Ok(name.into());
        }
        let directories =
            environment.iter().find_map(|it| it.strip_prefix("PATH=")).unwrap_or_default();
        let fs = self.machine.fs();
        let found =
            directories.split(':').map(|directory| format!("{directory}/{name}")).find(|path| {
                let metadata =
                    fs.resolve(self.process.directory, path, true).map(|ino| fs.metadata(ino));
                metadata.is_ok_and(|it| it.kind == FileKind::File && it.permissions & 0o111 != 0)
            });
        found.map_or(fail(libc::ENOENT), Ok)
    }
}
