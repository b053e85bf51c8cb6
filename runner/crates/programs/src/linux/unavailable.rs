//! A stub that replaces `node.rs` on platforms that cannot run Linux programs.

use std::path::PathBuf;

use sim_core::protocol::{Cluster, Never};
use sim_core::subject::{ConfigDiagnosticKind, ConfigDiagnostics, Readiness};
use sim_core::{Context, Duration, NodeId, Protocol};

use super::Config;
use crate::workloads::message::Request;

/// A placeholder for the server node. It can never be constructed, because scenarios that need it are rejected on this
/// platform.
#[derive(Debug)]
pub(crate) enum Server {}

impl Server {
    pub(super) const fn readiness(&self) -> Readiness {
        match *self {}
    }

    pub(super) const fn unexpected_exit(&self) -> Option<&str> {
        match *self {}
    }
}

impl Protocol for Server {
    type Config = Config;
    type Message = Never;
    type Timer = Never;
    type Request = Request;
    type Reply = Request;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<Config>) -> Self {
        unreachable!("the review refuses every scenario")
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}

pub(super) fn review(review: &mut ConfigDiagnostics<'_, Config>) {
    let fix = "run `sim` in an x86-64 virtual machine, or in CI".into();
    let finding = ConfigDiagnosticKind::Unusable { key: "command", fix };
    review.remark(NodeId(0), finding, "`sim` can only run real servers on x86-64 Linux");
}

pub(super) const fn stop_grace_period(_: &Config) -> Option<Duration> {
    None
}

pub(crate) const fn complete(_: &mut sim_yaml::Node) {}

pub(crate) const fn review_project(_: &[PathBuf], _: &[PathBuf]) -> (Vec<String>, Option<String>) {
    (Vec::new(), None)
}
