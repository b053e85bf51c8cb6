//! `sim play`: serves an interactive HTML timeline on localhost.

mod guard;
mod server;

use std::io::Write as _;
use std::net::Ipv4Addr;
use std::sync::atomic::Ordering;
use std::time::Duration as RealTime;

use anyhow::anyhow;
use clap::Args;
use sim_run::catalogue::Catalogue;
use sim_run::process::signals;
use sim_view::page::editor::{SaveMethod, TimelineEditor};
use sim_view::page::query::PageQuery;
use sim_view::terminal::{BufferedStdout, ColorMode};
use tiny_http::Server;

use self::guard::RequestAuthorizer;
use super::replay;
use crate::args::{self, ScenarioArgs};

#[derive(Args, Debug)]
pub(crate) struct PlayArgs {
    #[command(flatten)]
    scenario: ScenarioArgs,

    /// The seed to start with [default: the scenario's first seed, or the seed of the saved
    /// failure]
    #[arg(long, value_name = "N", value_parser = args::seed)]
    seed: Option<u64>,

    /// The local port to listen on; 0 picks any free port
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    port: u16,

    /// Print the address without opening a browser
    #[arg(long)]
    no_browser: bool,
}

pub(crate) fn play(catalogue: &Catalogue, args: &PlayArgs, color: ColorMode) -> anyhow::Result<u8> {
    let first = |scenario: &sim_run::scenario::RunnableScenario| Ok(scenario.seeds().start);
    let run = replay::find_run(catalogue, &args.scenario, args.seed, first)?;
    replay::ensure_reproducible_from_seed(&run)?;
    let stage = TimelineEditor {
        catalogue,
        source: &run.source,
        scenario: &run.scenario,
        seed: run.seed,
        path: Some(args.scenario.path()),
        saver: SaveMethod::Server,
    };
    // Render once up front, so that errors appear in the terminal rather than the browser.
    stage.page(&PageQuery::default())?;
    let server = Server::http((Ipv4Addr::LOCALHOST, args.port)).map_err(|error| {
        anyhow!("cannot listen on port {}: {error}. Omit --port to use any free port", args.port)
    })?;
    let port = server.server_addr().to_ip().map_or(args.port, |address| address.port());
    let guard = RequestAuthorizer::new(port)?;
    let stop = signals::install_handlers();
    let mut out = BufferedStdout::new(color);
    writeln!(out, "{}", guard.address())?;
    if std::env::var_os("SSH_CONNECTION").is_some() {
        writeln!(out, "To forward the port, run this on your own machine: {}", forward(port))?;
    } else if !args.no_browser && open::that_detached(guard.address()).is_err() {
        writeln!(out, "Could not start a browser. Open the address above manually.")?;
    }
    writeln!(out, "Press Ctrl-C to stop the server.")?;
    out.flush()?;
    while !stop.load(Ordering::Relaxed) {
        // Use a timeout so that signals are noticed promptly.
        if let Some(request) = server.recv_timeout(RealTime::from_millis(200))? {
            server::answer(&stage, &guard, request);
        }
    }
    Ok(signals::exit_code())
}

/// Returns the `ssh` command that a remote user can run to forward a local port to `port` on this machine.
fn forward(port: u16) -> String {
    let user = std::env::var_os("USER").map(|user| format!("{}@", user.to_string_lossy()));
    // `SSH_CONNECTION` contains the client address, client port, server address and server port.
    let connection = std::env::var_os("SSH_CONNECTION").unwrap_or_default();
    let connection = connection.to_string_lossy();
    let host = connection.split(' ').nth(2).unwrap_or("HOST");
    format!("ssh -L {port}:127.0.0.1:{port} {}{host}", user.unwrap_or_default())
}
