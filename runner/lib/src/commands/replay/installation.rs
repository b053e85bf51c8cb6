//! `sim replay --installation`: traces the run in which real servers are installed.
//!
//! That run has no seed, and takes place while the scenario is loaded. If it fails, loading fails too.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use anyhow::bail;
use sim_core::Time;
use sim_probe::{Listener, Observation};
use sim_run::catalogue::Catalogue;
use sim_text::words::listed;
use sim_view::terminal::{BufferedStdout, ColorMode};

use super::dump::Dump;
use super::find_run;
use crate::args::ReplayArgs;

pub(super) fn replay(
    catalogue: &Catalogue,
    args: &ReplayArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let dump = args.dump.as_ref().map(|folder| Dump::new(folder, &args.nodes)).transpose()?;
    let tracer = Arc::new(Tracer {
        dump,
        selected: args.nodes.clone(),
        hosts: Mutex::default(),
        now: Mutex::new(Time::ZERO),
        violation: OnceLock::new(),
    });
    let load = || find_run(catalogue, &args.scenario, None, |_| Ok(0));
    let loaded = sim_probe::observe_installations(tracer.clone(), load);
    let mut out = BufferedStdout::new(color);
    if let Some(dump) = &tracer.dump {
        out.print(dump.finish()?.into_iter().skip_while(String::is_empty))?;
    }
    let protocol = loaded?.scenario.metadata.name;
    let hosts = tracer.hosts.lock().unwrap_or_else(PoisonError::into_inner);
    if hosts.is_empty() {
        bail!(
            "only real servers have an installation, and this protocol is {protocol}: omit --installation"
        );
    }
    if let Some(unknown) = args.nodes.iter().find(|name| !hosts.contains(*name)) {
        bail!("there is no host {unknown}: the hosts are {}", listed(&Vec::from_iter(&*hosts)));
    }
    if let Some(violation) = tracer.violation.get() {
        out.print(["", &format!("FAILED: {violation}")])?;
        return Ok(1);
    }
    out.print(["", "The installation succeeded."])?;
    Ok(0)
}

/// Passes everything to a dump if there is one. Otherwise prints each log line at once, since an installation can hang.
struct Tracer {
    dump: Option<Dump>,
    selected: Vec<String>,
    hosts: Mutex<BTreeSet<String>>,
    now: Mutex<Time>,
    violation: OnceLock<String>,
}

impl Listener for Tracer {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        if matches!(observation, Observation::End) {
            self.hosts.lock().unwrap_or_else(PoisonError::into_inner).insert(node.into());
        }
        if let Observation::FailedInstallation(text) = observation {
            self.violation.get_or_init(|| text.into());
        }
        if let Some(dump) = &self.dump {
            dump.observe(node, observation);
        } else if let Observation::Step(now) = observation {
            *self.now.lock().unwrap_or_else(PoisonError::into_inner) = now;
        } else if let Observation::Log(name, line) = observation
            && (self.selected.is_empty() || self.selected.iter().any(|it| it == node))
        {
            let now = self.now.lock().unwrap_or_else(PoisonError::into_inner).to_string();
            // If the output cannot be written, printing the result reports that.
            let _ = writeln!(io::stdout(), "{now:>11} {node} {name:<6} {line}");
        }
    }
}
