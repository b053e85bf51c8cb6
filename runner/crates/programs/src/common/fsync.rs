//! Parses the key `fsync`.

use serde::Deserialize;
use sim_os::CrashModel;

/// The model of the disk; see docs/reference/disk.md.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FsyncSemantics {
    /// ext4 with its default options, which also saves data that was never synced.
    Ext4,
    /// A sync covers the file's contents and its directory entry, and nothing else saves data.
    #[default]
    #[serde(alias = "ext4_strict")]
    Ext4Strict,
    /// A sync covers only the file's contents. The directory must be synced separately.
    Posix,
}

impl FsyncSemantics {
    pub(crate) const fn model(self) -> CrashModel {
        match self {
            Self::Ext4 => CrashModel::Ext4,
            Self::Ext4Strict => CrashModel::Ext4Strict,
            Self::Posix => CrashModel::Posix,
        }
    }
}
