//! Refuses privileges that cannot be simulated, and anything that would silently change which services run.

use std::path::Path;

use crate::Diagnostic;
use crate::context::Context;
use crate::definition::Definition;
use crate::source::Position;

pub(crate) fn check_service(cx: &mut Context, definition: &Definition) -> Result<(), Diagnostic> {
    for path in ["scale", "deploy.replicas"] {
        if let Some(item) = definition.get(path)
            && item.number()? != 1
        {
            let fix =
                "write one service for each replica, or use `profiles` to leave a service out";
            cx.refuse(item.at.diagnostic(format!("`{path}` must be 1"), fix));
        }
    }
    if let Some(item) = definition.get("provider") {
        cx.refuse(unsupported(&item.at, "a service from a `provider`"));
    }
    for key in ["privileged", "use_api_socket"] {
        if let Some(item) = definition.get(key)
            && item.boolean()?
        {
            cx.refuse(unsupported(&item.at, &format!("`{key}`")));
        }
    }
    for path in ["devices", "device_cgroup_rules", "gpus", "deploy.resources.reservations.devices"]
    {
        if let Some(item) = definition.items(path)?.first() {
            cx.refuse(unsupported(&item.at, &format!("`{path}`")));
        }
    }
    for key in ["network_mode", "pid", "ipc"] {
        let Some(item) = definition.get(key) else { continue };
        let mode = item.text()?;
        if mode == "host" || mode.starts_with("service:") || mode.starts_with("container:") {
            cx.refuse(unsupported(&item.at, &format!("sharing a namespace with `{key}: {mode}`")));
        }
    }
    for item in definition.items("volumes_from")? {
        if item.text()?.starts_with("container:") {
            cx.refuse(unsupported(&item.at, "sharing the volumes of an outside container"));
        }
    }
    for item in definition.items("cap_add")? {
        let name = item.text()?.to_ascii_uppercase();
        if !IGNORED_CAPABILITIES.split(' ').any(|known| known == name.trim_start_matches("CAP_")) {
            cx.refuse(unsupported(&item.at, &format!("the capability `{name}`")));
        }
    }
    Ok(())
}

/// Checks the source of a bind mount by its name alone.
pub(crate) fn check_bind(source: &Path, at: &Position) -> Result<(), Diagnostic> {
    if ENGINE_SOCKETS.iter().any(|name| source.ends_with(name)) {
        return Err(unsupported(at, "access to the socket of Docker or another container engine"));
    }
    let is_special = ["/dev", "/proc", "/sys"].iter().any(|folder| source.starts_with(folder));
    if (is_special && !source.starts_with("/dev/shm"))
        || ["/", "/run", "/var/run"].map(Path::new).contains(&source)
    {
        return Err(unsupported(at, &format!("access to the host's `{}`", source.display())));
    }
    Ok(())
}

fn unsupported(at: &Position, feature: &str) -> Diagnostic {
    at.diagnostic(
        format!("{feature} cannot be simulated"),
        "remove it, or use `profiles` to leave the service out",
    )
}

const ENGINE_SOCKETS: [&str; 5] =
    ["docker.sock", "docker.sock.raw", "docker_engine", "podman.sock", "containerd.sock"];
/// Docker's default capabilities, and those that servers request for tuning or debugging.
const IGNORED_CAPABILITIES: &str = "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD \
    NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT \
    DAC_READ_SEARCH IPC_LOCK SYS_NICE SYS_PTRACE SYS_RESOURCE";
