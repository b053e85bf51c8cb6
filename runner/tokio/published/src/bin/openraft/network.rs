//! The HTTP transport for openraft, and the endpoint for client requests.

use std::error::Error;

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use openraft::error::{
    CheckIsLeaderError, ClientWriteError, InstallSnapshotError, NetworkError, RPCError, RaftError,
    RemoteError, Unreachable,
};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{BasicNode, Raft, RaftNetwork, RaftNetworkFactory};
use serde::Serialize;
use serde::de::DeserializeOwned;
use sim_protocol_parts::kv::{Command, parse_command};
use tokio::net::TcpListener;

use super::Flaw;
use super::store::{KvStateMachine, TypeConfig};

/// The network layer for openraft, which sends RPCs over HTTP.
#[derive(Clone, Default)]
pub struct HttpNetwork(reqwest::Client);

pub struct PeerClient {
    http: reqwest::Client,
    id: u64,
    address: String,
}

impl RaftNetworkFactory<TypeConfig> for HttpNetwork {
    type Network = PeerClient;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> PeerClient {
        PeerClient { http: self.0.clone(), id, address: node.addr.clone() }
    }
}

impl PeerClient {
    async fn call<T: Serialize, R: DeserializeOwned, E: Error + DeserializeOwned>(
        &self,
        path: &str,
        request: &T,
        option: &RPCOption,
    ) -> Result<R, RPCError<u64, BasicNode, E>> {
        let request = self.http.post(format!("http://{}/{path}", self.address)).json(request);
        let reply = request.timeout(option.hard_ttl()).send().await;
        let reply = reply.map_err(|error| RPCError::Unreachable(Unreachable::new(&error)))?;
        let reply: Result<R, E> =
            reply.json().await.map_err(|error| RPCError::Network(NetworkError::new(&error)))?;
        reply.map_err(|error| RPCError::RemoteError(RemoteError::new(self.id, error)))
    }
}

type CallError<E = openraft::error::Infallible> = RPCError<u64, BasicNode, RaftError<u64, E>>;

impl RaftNetwork<TypeConfig> for PeerClient {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<u64>, CallError> {
        self.call("append", &request, &option).await
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<InstallSnapshotResponse<u64>, CallError<InstallSnapshotError>> {
        self.call("snapshot", &request, &option).await
    }

    async fn vote(
        &mut self,
        request: VoteRequest<u64>,
        option: RPCOption,
    ) -> Result<VoteResponse<u64>, CallError> {
        self.call("vote", &request, &option).await
    }
}

#[derive(Clone)]
pub struct RaftServer {
    pub raft: Raft<TypeConfig>,
    pub machine: KvStateMachine,
    pub flaw: Option<Flaw>,
}

impl RaftServer {
    pub async fn serve(self) -> std::io::Result<()> {
        type NodeState = State<RaftServer>;
        let app = Router::new()
            .route(
                "/append",
                post(async |State(at): NodeState, Json(request)| {
                    Json(at.raft.append_entries(request).await)
                }),
            )
            .route(
                "/snapshot",
                post(async |State(at): NodeState, Json(request)| {
                    Json(at.raft.install_snapshot(request).await)
                }),
            )
            .route(
                "/vote",
                post(async |State(at): NodeState, Json(request)| Json(at.raft.vote(request).await)),
            )
            .route(
                "/execute",
                post(async |State(at): NodeState, command: String| at.execute(&command).await),
            )
            .with_state(self);
        axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await
    }

    /// Returns the command's result, or the leader's ID if this node definitely did not execute the command.
    async fn execute(self, text: &str) -> (StatusCode, String) {
        let command = parse_command(text).expect("clients send valid commands");
        let leader = |leader: Option<u64>| {
            (StatusCode::MISDIRECTED_REQUEST, leader.map_or_else(String::new, |id| id.to_string()))
        };
        if let Command::Get { .. } = command {
            if self.flaw != Some(Flaw::ReadsAtOnce)
                && let Err(error) = self.raft.ensure_linearizable().await
            {
                return match error {
                    RaftError::APIError(CheckIsLeaderError::ForwardToLeader(to)) => {
                        leader(to.leader_id)
                    }
                    _ => leader(None),
                };
            }
            return (StatusCode::OK, format!("{:?}", self.machine.get(&command).await));
        }
        match self.raft.client_write(text.to_owned()).await {
            Ok(written) => (StatusCode::OK, written.data),
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(to))) => leader(to.leader_id),
            Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()),
        }
    }
}
