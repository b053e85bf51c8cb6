//! Restart policies, from `restart` or from `deploy.restart_policy`, which overrides it.

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{Diagnostic, keys};

/// What happens when a service exits.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum RestartPolicy {
    /// It stays stopped.
    #[default]
    Never,
    /// It restarts after a failure, at most this many times if there is a limit.
    OnFailure(Option<u32>),
    /// It restarts whatever its exit code.
    Always,
}

impl RestartPolicy {
    pub(crate) fn read(cx: &mut Context, definition: &Definition) -> Result<Self, Diagnostic> {
        let policy = definition.get("restart").map_or(Ok(Self::Never), Self::parse)?;
        let Some(map) = definition.get("deploy.restart_policy") else { return Ok(policy) };
        keys::RESTART_POLICY.check(cx, map)?;
        let policy = definition
            .get("deploy.restart_policy.condition")
            .map_or(Ok(Self::Always), Self::parse)?;
        let Some(limit) = definition.get("deploy.restart_policy.max_attempts") else {
            return Ok(policy);
        };
        if let Self::OnFailure(_) = policy {
            return Ok(Self::limited(limit.number()?));
        }
        cx.ignore(&limit.at, "`max_attempts` without `on-failure`");
        Ok(policy)
    }

    fn parse(item: &Item) -> Result<Self, Diagnostic> {
        match item.text()? {
            "" | "no" | "none" => Ok(Self::Never),
            "always" | "unless-stopped" | "any" => Ok(Self::Always),
            "on-failure" => Ok(Self::OnFailure(None)),
            text => text
                .strip_prefix("on-failure:")
                .and_then(|limit| limit.parse().ok())
                .map(Self::limited)
                .ok_or_else(|| {
                    item.expected(
                        "`no`, `always`, `unless-stopped`, `on-failure` or `on-failure:N`",
                    )
                }),
        }
    }

    /// Docker treats zero as no limit.
    fn limited(attempts: u32) -> Self {
        Self::OnFailure((attempts > 0).then_some(attempts))
    }
}
