//! The built-in Raft as a replicated store of strings behind HTTP. See docs/guides/serve.md.

mod http;
mod store;

use std::error::Error;
use std::net::SocketAddr;
use std::num::{NonZeroU64, NonZeroUsize};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use sim_core::{Duration, NodeId};
use sim_raft::{Config, DiskWriteMode, Raft, ReadMode};
use sim_serve::{Node, Settings};
use tokio::net::TcpListener;

use crate::store::Store;

const USAGE: &str = "\
usage: kv create --cluster NAME --id N --nodes HOST:PORT,... --data FOLDER
       kv open   (the same) --http IP:PORT [--snapshot-after ENTRIES] [--allow-unauthenticated]";

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    tracing_subscriber::fmt().with_writer(std::io::stderr).init();
    let Err(error) = run().await else { return ExitCode::SUCCESS };
    eprintln!("error: {error}");
    if error.is::<pico_args::Error>() {
        eprintln!("{USAGE}");
    }
    ExitCode::FAILURE
}

async fn run() -> Result<(), Box<dyn Error>> {
    let mut arguments = pico_args::Arguments::from_env();
    let command = arguments.subcommand()?;
    let cluster: String = arguments.value_from_str("--cluster")?;
    let me = NodeId(arguments.value_from_str("--id")?);
    let addresses: String = arguments.value_from_str("--nodes")?;
    let folder: PathBuf = arguments.value_from_str("--data")?;
    let http: Option<SocketAddr> = arguments.opt_value_from_str("--http")?;
    let snapshot_after = arguments.opt_value_from_str("--snapshot-after")?;
    let is_network_private = arguments.contains("--allow-unauthenticated");
    if let Some(unknown) = arguments.finish().first() {
        return Err(format!("unknown argument {}\n{USAGE}", unknown.display()).into());
    }

    let config = Config {
        election_timeout: (Duration::from_millis(400)..=Duration::from_millis(800)).into(),
        pipeline: NonZeroUsize::new(1),
        disk: DiskWriteMode::Parallel,
        snapshot_after: snapshot_after.or(NonZeroU64::new(10_000)),
        pre_vote: true,
        reads: ReadMode::ReadIndex,
        ..Config::default()
    };
    let nodes = addresses.split(',').map(|address| (address, config.clone()));
    let mut settings = Settings::new(cluster, me, nodes, folder);
    if is_network_private {
        settings = settings.allow_unauthenticated_peers();
    }
    let http = match (command.as_deref(), http) {
        (Some("create"), _) => return Ok(Node::<Raft<Store>>::create(&settings)?),
        (Some("open"), Some(http)) => http,
        _ => return Err(format!("expected `create`, or `open` with --http\n{USAGE}").into()),
    };
    if !http.ip().is_loopback() && !is_network_private {
        return Err(format!("{http} is not loopback, so it needs --allow-unauthenticated").into());
    }

    let node = Arc::new(Node::open(settings)?);
    let listener = TcpListener::bind(http).await;
    let listener = listener.map_err(|error| format!("cannot listen on {http}: {error}"))?;
    tracing::info!(%http, "serving clients");
    tokio::select! {
        error = node.ended() => Err(error.into()),
        never = http::serve(listener, Arc::clone(&node)) => match never {},
    }
}
