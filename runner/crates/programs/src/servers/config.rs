//! The scenario settings for a node that runs a real server.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::config::FsyncSemantics;

/// The settings of a node. `command`, `setup`, `ready` and the values of `files`, `env`, `roles` and
/// `points` are Jinja templates.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    /// The server's command line.
    pub(super) command: Option<String>,
    /// A shell script that runs once, before the server's very first start.
    pub(super) setup: Option<String>,
    /// A regular expression for the log line that shows that the server accepts requests.
    pub(super) ready: Option<String>,
    /// The path of the program that passes requests on to the servers.
    pub(super) client: Option<String>,
    /// The contents of files. A relative path is on the node's disk, and an absolute one is read-only.
    pub(super) files: BTreeMap<String, String>,
    /// The environment variables of the server and the client.
    pub(super) env: BTreeMap<String, String>,
    /// Additional template variables.
    pub(super) vars: BTreeMap<String, String>,
    /// For each role, a regular expression for the log line that announces it.
    pub(super) roles: BTreeMap<String, String>,
    /// For each coverage point, a regular expression for the log line that reaches it.
    pub(super) points: BTreeMap<String, String>,
    /// The host name, by default `n0` for the first node, `n1` for the second, and so on.
    pub(super) host: Option<String>,
    /// Directories in which to look for the server, before those of `PATH`. They may contain `*`.
    pub(super) path: Vec<String>,
    /// The package to recommend if the server is not installed.
    pub(super) package: Option<String>,
    /// Additional host files and directories that the node can read.
    pub(super) image: Vec<String>,
    pub(super) fsync: FsyncSemantics,
    /// Whether to add system calls to the trace.
    pub(super) strace: bool,
}
