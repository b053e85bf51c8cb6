//! The keys that each map in a compose file can have. The contents of an ignored key are not checked.

use crate::Diagnostic;
use crate::context::Context;
use crate::diagnostic::suggest;
use crate::item::Item;

/// The keys of one kind of map, separated by spaces.
pub(crate) struct Keys {
    /// What precedes a key in messages.
    prefix: &'static str,
    /// The keys that another module uses, reports or refuses.
    read: &'static str,
    ignored: &'static str,
}

impl Keys {
    /// Reports the ignored keys of `map`, and refuses unknown ones.
    pub(crate) fn check(&self, cx: &mut Context, map: &Item) -> Result<(), Diagnostic> {
        self.check_spelling(map)?;
        for entry in map.entries()? {
            let is_in = |keys: &str| keys.split_whitespace().any(|key| *key == *entry.key);
            if is_in(self.ignored) && !is_in(UNNOTICED) {
                cx.ignore(&entry.at, format!("`{}{}`", self.prefix, entry.key));
            }
        }
        Ok(())
    }

    pub(crate) fn check_spelling(&self, map: &Item) -> Result<(), Diagnostic> {
        let known = || self.read.split_whitespace().chain(self.ignored.split_whitespace());
        for Item { key, at, .. } in map.entries()? {
            if !key.starts_with("x-") && !known().any(|known| *known == **key) {
                let fix =
                    suggest(key, known(), "check its indentation, or start its name with `x-`");
                return Err(at.diagnostic(format!("unknown key `{}{key}`", self.prefix), fix));
            }
        }
        Ok(())
    }
}

/// The ignored keys that no program in a container can notice. An image that has not been built is an error of its own.
const UNNOTICED: &str = "annotations attach attachable build develop label_file labels logging \
                         pull_policy pull_refresh_after version";

pub(crate) const PROJECT: Keys = Keys {
    prefix: "",
    read: "configs include name networks secrets services volumes",
    ignored: "models version",
};
pub(crate) const SERVICE: Keys = Keys {
    prefix: "",
    read: "command configs container_name depends_on deploy device_cgroup_rules devices \
           entrypoint env_file environment expose extends extra_hosts gpus healthcheck hostname \
           image init links network_mode networks ports post_start pre_stop privileged profiles \
           provider read_only restart scale secrets stop_grace_period stop_signal tmpfs \
           use_api_socket user volumes volumes_from working_dir",
    ignored: "annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent \
              cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares \
              cpus cpuset credential_spec develop dns dns_opt dns_search domainname \
              external_links group_add ipc isolation label_file labels logging mac_address \
              mem_limit mem_reservation mem_swappiness memswap_limit models \
              oom_kill_disable oom_score_adj pid pids_limit platform pre_start \
              pull_policy pull_refresh_after runtime security_opt shm_size stdin_open \
              storage_opt sysctls tty ulimits userns_mode uts",
};
pub(crate) const INCLUDE: Keys =
    Keys { prefix: "include.", read: "env_file path project_directory", ignored: "" };
pub(crate) const EXTENDS: Keys = Keys { prefix: "extends.", read: "file service", ignored: "" };
pub(crate) const ENV_FILE: Keys =
    Keys { prefix: "env_file.", read: "format path required", ignored: "" };
pub(crate) const DEPENDENCY: Keys =
    Keys { prefix: "depends_on.", read: "condition required", ignored: "restart" };
pub(crate) const HEALTH_CHECK: Keys = Keys {
    prefix: "healthcheck.",
    read: "disable interval retries start_interval start_period test timeout",
    ignored: "",
};
pub(crate) const HOOK: Keys =
    Keys { prefix: "", read: "command environment user working_dir", ignored: "privileged" };
pub(crate) const DEPLOY: Keys = Keys {
    prefix: "deploy.",
    read: "replicas restart_policy",
    ignored: "endpoint_mode labels mode placement resources rollback_config update_config",
};
pub(crate) const RESTART_POLICY: Keys = Keys {
    prefix: "deploy.restart_policy.",
    read: "condition max_attempts",
    ignored: "delay window",
};
pub(crate) const NETWORK: Keys = Keys {
    prefix: "networks.",
    read: "driver external internal name",
    ignored: "attachable driver_opts enable_ipv4 enable_ipv6 ipam labels",
};
pub(crate) const ATTACHMENT: Keys = Keys {
    prefix: "networks.",
    read: "aliases ipv4_address",
    ignored: "driver_opts gw_priority interface_name ipv6_address link_local_ips mac_address \
              priority",
};
pub(crate) const VOLUME: Keys =
    Keys { prefix: "volumes.", read: "name", ignored: "driver driver_opts external labels" };
pub(crate) const MOUNT: Keys = Keys {
    prefix: "volumes.",
    read: "bind read_only source target tmpfs type volume",
    ignored: "consistency image",
};
pub(crate) const MOUNT_OPTIONS: [(&str, Keys); 3] = [
    (
        "bind",
        Keys {
            prefix: "volumes.bind.",
            read: "",
            ignored: "create_host_path propagation recursive selinux",
        },
    ),
    ("volume", Keys { prefix: "volumes.volume.", read: "nocopy subpath", ignored: "labels" }),
    ("tmpfs", Keys { prefix: "volumes.tmpfs.", read: "", ignored: "mode size" }),
];
pub(crate) const CONFIG: Keys = Keys {
    prefix: "configs.",
    read: "content environment external file",
    ignored: "labels name template_driver",
};
pub(crate) const SECRET: Keys = Keys {
    prefix: "secrets.",
    read: "environment external file",
    ignored: "driver driver_opts labels name template_driver",
};
/// A service's reference to a config or a secret.
pub(crate) const GRANT: Keys = Keys { prefix: "", read: "source target", ignored: "gid mode uid" };
