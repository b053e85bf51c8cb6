//! Reads a compose file into services that can be simulated. Start at [`Project::read`].
//!
//! Each key is used, reported with its position, or refused. The caller supplies the [environment](HostEnvironment).

mod command;
mod context;
mod definition;
mod dependencies;
mod diagnostic;
mod document;
mod env_file;
mod environment;
mod health;
mod hooks;
mod host_environment;
mod interpolation;
mod item;
mod keys;
mod loader;
mod merge;
mod mounts;
mod network;
mod overrides;
mod ports;
mod project;
mod refusals;
mod restart;
mod service;
mod source;
mod volumes;

pub use dependencies::Condition;
pub use diagnostic::{Diagnostic, IgnoredKey};
pub use health::HealthCheck;
pub use hooks::Hook;
pub use host_environment::HostEnvironment;
pub use mounts::{Mount, MountSource};
pub use network::Attachment;
pub use project::{Inspection, Project};
pub use restart::RestartPolicy;
pub use service::Service;
pub use volumes::{Volume, VolumePart};
