//! Resolves when a service of a compose file starts, when it is healthy, how it stops, and whether it restarts.

use sim_compose::{Condition, Hook, RestartPolicy, Service};
use sim_core::{Duration, NodeId};
use sim_linux::Command;

use super::container::Container;
use super::{ConfigError, LaunchPlan, LaunchPlanBuilder};
use crate::linux::Config;

// The defaults of Docker's `HEALTHCHECK`.
const INTERVAL: Duration = Duration::from_secs(30);
const TIMEOUT: Duration = Duration::from_secs(30);
const START_INTERVAL: Duration = Duration::from_secs(5);
const RETRIES: u32 = 3;

/// `defaultStopTimeout` in Moby's `daemon/config/config_linux.go`.
const STOP_GRACE_PERIOD: std::time::Duration = std::time::Duration::from_secs(10);

/// Longer times are cut to this, so that adding them to a clock cannot overflow.
const LONGEST: std::time::Duration = std::time::Duration::from_secs(86_400);

#[derive(Debug)]
pub(crate) struct ServicePlan {
    pub(crate) dependencies: Vec<(NodeId, Condition)>,
    pub(crate) health_check: Option<HealthCheck>,
    pub(crate) restart: RestartPolicy,
    /// How long it may take to obey its stop signal.
    pub(crate) stop_grace_period: Duration,
    pub(crate) post_start: Vec<Command>,
    pub(crate) pre_stop: Vec<Command>,
    /// How long its container does nothing in the start-up.
    pub(crate) start_delay: Option<Duration>,
    /// Whether the compose file or the scenario has chosen its address.
    pub(crate) has_fixed_address: bool,
    /// Whether another service depends on this one.
    pub(crate) has_dependants: bool,
    /// Whether the compose file says that it listens.
    pub(crate) has_ports: bool,
    /// Whether another service waits for this one to end.
    pub(crate) is_one_off: bool,
    /// Whether another service waits for this one to be healthy.
    pub(crate) must_be_healthy: bool,
    /// Whether the scenario was completed on the assumption that this service only drives the test.
    pub(crate) is_assumed_driver: bool,
}

impl ServicePlan {
    /// How long the `pre_stop` hooks of a service may take together. Compose has no limit, but a run needs one.
    pub(crate) const PRE_STOP_LIMIT: Duration = Duration::from_secs(60);

    /// Returns the longest time from the request to stop until the container has ended.
    pub(crate) fn stop_time(&self) -> Duration {
        let hooks = if self.pre_stop.is_empty() { Duration::ZERO } else { Self::PRE_STOP_LIMIT };
        hooks + self.stop_grace_period
    }

    /// Returns the longest wait for the next health check, which is zero if there is none.
    pub(crate) fn health_interval(&self) -> Duration {
        let longest = |it: &HealthCheck| it.interval.max(it.start_interval.min(it.start_period));
        self.health_check.as_ref().map(longest).unwrap_or_default()
    }

    /// Adds up one time of each service.
    pub(super) fn total<'a>(
        plans: impl Iterator<Item = &'a LaunchPlan>,
        time: fn(&Self) -> Duration,
    ) -> Duration {
        plans.flat_map(|it| &it.service).map(time).fold(Duration::ZERO, Duration::saturating_add)
    }
}

#[derive(Debug)]
pub(crate) struct HealthCheck {
    pub(crate) command: Command,
    pub(crate) interval: Duration,
    pub(crate) timeout: Duration,
    pub(crate) start_period: Duration,
    pub(crate) start_interval: Duration,
    pub(crate) retries: u32,
}

impl LaunchPlanBuilder<'_> {
    pub(super) fn service(
        &self,
        container: Option<&Container>,
    ) -> Result<Option<ServicePlan>, ConfigError> {
        let Some((service, container)) = self.layout.service(self.node).zip(container) else {
            return Ok(None);
        };
        let is_awaited = |condition| {
            let dependency = (service.name.clone(), condition);
            self.layout.services().iter().any(|other| other.dependencies.contains(&dependency))
        };
        let node_of = |name| self.layout.node_called(name).expect("each service has a node");
        let plan = ServicePlan {
            dependencies: service
                .dependencies
                .iter()
                .map(|(name, condition)| (node_of(name), *condition))
                .collect(),
            health_check: health_check(service, container).filter(|_| self.config.ready.is_none()),
            restart: service.restart,
            stop_grace_period: grace_period_of(service),
            post_start: self.hooks(container, "post_start", &service.post_start)?,
            pre_stop: self.hooks(container, "pre_stop", &service.pre_stop)?,
            start_delay: self.config.start_delay,
            has_fixed_address: service.address.or(self.config.address).is_some(),
            has_dependants: [Condition::Started, Condition::Healthy, Condition::Completed]
                .into_iter()
                .any(is_awaited),
            has_ports: service.has_ports,
            is_one_off: is_awaited(Condition::Completed),
            must_be_healthy: is_awaited(Condition::Healthy),
            is_assumed_driver: self.config.assumed_driver,
        };
        if plan.must_be_healthy && plan.health_check.is_none() && self.config.ready.is_none() {
            let what = format!(
                "a service waits for `{}` to be healthy, which has no health check",
                service.name
            );
            return Err(self.error("compose", what, "give it a `healthcheck`"));
        }
        Ok(Some(plan))
    }

    fn hooks(
        &self,
        container: &Container,
        key: &str,
        hooks: &[Hook],
    ) -> Result<Vec<Command>, ConfigError> {
        let command = |hook: &Hook| {
            container.hook(hook).ok_or_else(|| {
                let (image, user) = (&container.name, hook.user.as_deref().unwrap_or_default());
                let what =
                    format!("the image {image} has no user or group `{user}` for a `{key}` hook");
                self.error("compose", what, "correct the name, or use numbers")
            })
        };
        hooks.iter().map(command).collect()
    }
}

/// Returns the grace period of the service that a node runs, without building its plan.
pub(in crate::linux) fn stop_grace_period(config: &Config) -> Option<Duration> {
    let (name, files) = config.service.as_ref().zip(config.compose.as_ref())?;
    let project =
        files.inspect(&config.folders, &config.vars, &config.from_environment).ok()?.project?;
    project.services.iter().find(|it| it.name == *name).map(grace_period_of)
}

/// Compose rounds the period down to whole seconds; see `ToSeconds` in its `pkg/compose/convert.go`.
fn grace_period_of(service: &Service) -> Duration {
    let period = service.stop_grace_period.unwrap_or(STOP_GRACE_PERIOD).min(LONGEST);
    Duration::from_secs(period.as_secs())
}

/// Each setting comes from the service, or else from the image. Zero means that it is not set.
fn health_check(service: &Service, container: &Container) -> Option<HealthCheck> {
    let (own, inherited) =
        (service.health_check.as_ref(), container.image.config().health_check.as_ref());
    if own.is_some_and(|it| it.is_disabled) {
        return None;
    }
    let sources = [
        own.map(|it| [it.interval, it.timeout, it.start_period, it.start_interval]),
        inherited.map(|it| [it.interval, it.timeout, it.start_period, it.start_interval]),
    ];
    let [interval, timeout, start_period, start_interval] = std::array::from_fn(|index| {
        let time = sources
            .iter()
            .flatten()
            .filter_map(|times| times[index])
            .find(|time| !time.is_zero())?;
        Some(Duration::from_nanos(time.min(LONGEST).as_nanos() as u64))
    });
    let words = own.and_then(|it| it.command.as_ref()).or_else(|| Some(&inherited?.command))?;
    Some(HealthCheck {
        command: container.command(words.clone())?,
        interval: interval.unwrap_or(INTERVAL),
        timeout: timeout.unwrap_or(TIMEOUT),
        start_period: start_period.unwrap_or_default(),
        start_interval: start_interval.unwrap_or(START_INTERVAL),
        retries: own
            .and_then(|it| it.retries)
            .or_else(|| inherited?.retries)
            .filter(|it| *it > 0)
            .unwrap_or(RETRIES),
    })
}
