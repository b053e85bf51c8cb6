//! One service of a project.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{
    Attachment, Condition, Diagnostic, HealthCheck, Mount, RestartPolicy, command, environment,
    keys, network, ports, refusals,
};

/// A container to run.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Service {
    /// Its key in `services`.
    pub name: String,
    /// The name of its image. With only `build`, this is `PROJECT-SERVICE`, as in Compose.
    pub image: String,
    /// The name that it has for itself.
    pub hostname: Option<String>,
    /// Its other names on all networks together, from `container_name`, network aliases and other services' `links`. Services can share an alias.
    pub aliases: Vec<String>,
    /// The name of its container, which is `PROJECT-SERVICE-1` unless it has chosen one.
    pub container_name: String,
    /// Its networks, in the order in which it looks names up. With `network_mode: none`, there are none.
    pub networks: Vec<Attachment>,
    /// The name under which it links to another service, and that service.
    pub links: Vec<(String, String)>,
    /// Its fixed address.
    pub address: Option<Ipv4Addr>,
    /// Additional entries in its `/etc/hosts`.
    pub extra_hosts: Vec<(String, Ipv4Addr)>,
    /// Replaces the image's entrypoint. If it is set, the image's command does not apply either.
    pub entrypoint: Option<Vec<String>>,
    /// Replaces the image's command.
    pub command: Option<Vec<String>>,
    /// The variables from `env_file` and `environment`.
    pub environment: BTreeMap<String, String>,
    /// `USER` or `USER:GROUP`, as names or numbers.
    pub user: Option<String>,
    /// Replaces the image's working directory.
    pub working_directory: Option<String>,
    /// Whether an init process runs as process 1.
    pub has_init: bool,
    /// Whether its root file system is read-only.
    pub is_read_only: bool,
    /// Whether it lists a port in `ports` or `expose`.
    pub has_ports: bool,
    /// Its TCP port for each port of the host that it publishes.
    pub published_ports: BTreeMap<u16, u16>,
    /// Replaces the signal with which the image asks to be stopped.
    pub stop_signal: Option<String>,
    /// How long it may take to obey that signal.
    pub stop_grace_period: Option<std::time::Duration>,
    /// What Compose runs in it after starting it.
    pub post_start: Vec<crate::Hook>,
    /// What Compose runs in it before stopping it.
    pub pre_stop: Vec<crate::Hook>,
    /// Whether Compose builds its image.
    pub is_built: bool,
    /// Changes to the image's health check.
    pub health_check: Option<HealthCheck>,
    /// The services that it waits for. All of them are in the project, and there is no cycle.
    pub dependencies: Vec<(String, Condition)>,
    /// What happens when it exits.
    pub restart: RestartPolicy,
    /// Its mounts, sorted by target, so that a folder precedes the mounts inside it.
    pub mounts: Vec<Mount>,
}

impl Service {
    /// Reads everything except dependencies and mounts, which involve other services.
    pub(crate) fn read(
        cx: &mut Context,
        root: &Item,
        project: &str,
        definition: &Definition,
    ) -> Result<Self, Diagnostic> {
        keys::SERVICE.check(cx, &definition.keys)?;
        definition.get("deploy").map_or(Ok(()), |deploy| keys::DEPLOY.check(cx, deploy))?;
        refusals::check_service(cx, definition)?;
        let name = definition.name.clone();
        let built = definition.get("build").map(|_| format!("{project}-{name}"));
        let is_built = built.is_some();
        let image = definition.text("image")?.or(built).ok_or_else(|| {
            definition.at.diagnostic(format!("`{name}` has no image"), "set `image` or `build`")
        })?;
        let mut service = Self {
            name,
            image,
            hostname: definition.text("hostname")?,
            entrypoint: command::read(cx, definition, "entrypoint")?,
            command: command::read(cx, definition, "command")?,
            environment: environment::read(cx, definition)?,
            user: definition.text("user")?,
            working_directory: definition.text("working_dir")?,
            has_init: definition.flag("init")?,
            is_read_only: definition.flag("read_only")?,
            has_ports: definition.items("ports")?.len() + definition.items("expose")?.len() > 0,
            published_ports: ports::read(cx, definition)?,
            stop_signal: definition.text("stop_signal")?,
            stop_grace_period: definition
                .get("stop_grace_period")
                .map(crate::health::duration)
                .transpose()?,
            post_start: crate::hooks::read(cx, definition, "post_start")?,
            pre_stop: crate::hooks::read(cx, definition, "pre_stop")?,
            is_built,
            health_check: HealthCheck::read(cx, definition)?,
            restart: RestartPolicy::read(cx, definition)?,
            ..Self::default()
        };
        network::read(cx, (root, project), definition, &mut service)?;
        Ok(service)
    }

    pub(crate) fn add_alias(&mut self, alias: &str) {
        if !alias.is_empty()
            && alias != self.name
            && !self.aliases.iter().any(|known| known == alias)
        {
            self.aliases.push(alias.into());
        }
    }
}
