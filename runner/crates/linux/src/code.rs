//! Finds the instructions of an ELF file at which traps can be set.
//!
//! The bytes of an instruction also occur inside other instructions and in data. Sites are therefore only taken from a
//! function that one of the file's tables delimits, and that decodes without an error up to its last byte.

mod cpython;
mod functions;
mod go;
mod host_instructions;
mod own_sites;
mod pause_sites;

use std::collections::BTreeMap;
use std::fs::File;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use object::read::elf::ElfFile64;
use object::{LittleEndian, ReadCache};
use sim_core::internal::hash::content;

pub(crate) use self::cpython::CPython;
use self::host_instructions::HostInstruction;
pub(crate) use self::own_sites::is_runtime_function;
pub(crate) use self::pause_sites::{PauseSites, SiteKind};

type Elf<'a, R> = ElfFile64<'a, LittleEndian, R>;

/// What is known about the code in one version of a file.
pub(crate) struct CodeFile {
    pub(crate) host_instructions: Vec<HostInstruction>,
    /// Finding these means decoding the whole file, so for a host file it is put off until they are needed.
    pause_sites: OnceLock<PauseSites>,
    own_sites: OnceLock<Vec<u64>>,
    cpython: OnceLock<Option<CPython>>,
    host_path: Option<PathBuf>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum FileVersion {
    OnHost { device: u64, inode: u64, changed: (i64, i64) },
    Simulated { hash: u64 },
}

impl CodeFile {
    pub(crate) fn on_host(path: &Path) -> Option<Arc<Self>> {
        let file = File::open(path).ok()?;
        let metadata = file.metadata().ok()?;
        let version = FileVersion::OnHost {
            device: metadata.dev(),
            inode: metadata.ino(),
            changed: (metadata.ctime(), metadata.ctime_nsec()),
        };
        Some(Self::cached(version, || Self {
            host_instructions: host_instructions::find(&ReadCache::new(file)),
            pause_sites: OnceLock::new(),
            own_sites: OnceLock::new(),
            cpython: OnceLock::new(),
            host_path: Some(path.into()),
        }))
    }

    pub(crate) fn with_contents(contents: &[u8]) -> Arc<Self> {
        Self::cached(FileVersion::Simulated { hash: content(contents) }, || Self {
            host_instructions: host_instructions::find(contents),
            pause_sites: PauseSites::find(contents).into(),
            own_sites: own_sites::find(contents).into(),
            cpython: CPython::find(contents).into(),
            host_path: None,
        })
    }

    fn cached(version: FileVersion, search: impl FnOnce() -> Self) -> Arc<Self> {
        static KNOWN: Mutex<BTreeMap<FileVersion, Arc<CodeFile>>> = Mutex::new(BTreeMap::new());
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(version).or_insert_with(|| Arc::new(search())).clone()
    }

    pub(crate) fn pause_sites(&self) -> &PauseSites {
        self.pause_sites
            .get_or_init(|| self.open().map(|it| PauseSites::find(&it)).unwrap_or_default())
    }

    /// Returns the positions of the [sites in the program's own code](own_sites::find), in ascending order.
    pub(crate) fn own_sites(&self) -> &[u64] {
        self.own_sites
            .get_or_init(|| self.open().map(|it| own_sites::find(&it)).unwrap_or_default())
    }

    /// Returns the kind of the site at a position in the file, if any seed can set a trap there.
    pub(crate) fn site_kind_at(&self, offset: u64) -> Option<SiteKind> {
        let call = || self.own_sites().binary_search(&offset).ok().map(|_| SiteKind::Access);
        self.pause_sites().kind_at(offset).or_else(call)
    }

    pub(crate) fn cpython(&self) -> Option<CPython> {
        *self.cpython.get_or_init(|| CPython::find(&self.open()?))
    }

    fn open(&self) -> Option<ReadCache<File>> {
        File::open(self.host_path.as_ref()?).ok().map(ReadCache::new)
    }
}
