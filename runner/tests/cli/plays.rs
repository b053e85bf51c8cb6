//! Tests that the `sim play` web server enforces access control and can save a run.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Stdio};

use super::sandbox::{Sandbox, example};

/// A `sim play` process, which is killed on drop.
struct PlayServer(Child);

impl Drop for PlayServer {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts the server, and returns it with its address and its secret URL path.
fn start(sandbox: &Sandbox) -> (PlayServer, String, String) {
    let arguments = ["play", "scenarios/ring.yaml", "--no-browser"];
    let mut command = sandbox.command(Path::new(&example("own_protocol")), &arguments);
    let command = command.env_remove("SSH_CONNECTION").stdout(Stdio::piped());
    let mut server = PlayServer(command.spawn().expect("the process starts"));
    let output = BufReader::new(server.0.stdout.take().expect("the stream is piped"));
    let address =
        output.lines().next().expect("the server prints its address").expect("the output is UTF-8");
    let address = address.strip_prefix("http://").expect("an address");
    let (host, path) = address.split_once('/').expect("a path");
    (server, host.into(), format!("/{path}"))
}

/// Sends an HTTP request with the given request line and headers, and returns the response.
fn send_request(port: &str, first: &str, headers: &[&str]) -> String {
    let mut stream = TcpStream::connect(port).expect("the server accepts connections");
    let lines = [&[first], headers, &["Connection: close", "", ""]].concat();
    stream.write_all(lines.join("\r\n").as_bytes()).expect("the input can be written");
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).expect("the server responds");
    String::from_utf8_lossy(&answer).into_owned()
}

#[test]
fn requests_from_other_origins_are_rejected() {
    let sandbox = Sandbox::new();
    let (_server, host, path) = start(&sandbox);
    let get = |path: &str| format!("GET {path} HTTP/1.1");
    let own = format!("Host: {host}");
    let page = send_request(&host, &get(&path), &[&own]);
    assert!(page.starts_with("HTTP/1.1 200") && page.contains("token_ring"), "{page:.300}");
    let refused = [
        send_request(&host, &get("/"), &[&own]),
        send_request(&host, &get(&path), &["Host: elsewhere.example"]),
        send_request(&host, &get(&path), &[&own, "Origin: http://elsewhere.example"]),
        send_request(&host, &format!("POST {path} HTTP/1.1"), &[&own, "Origin: null"]),
    ];
    for answer in refused {
        assert!(answer.starts_with("HTTP/1.1 403"), "{answer:.300}");
        assert!(!answer.contains("token_ring"), "{answer:.300}");
    }
    assert!(!sandbox.at("ring-0.yaml").exists(), "nothing was saved");
}

#[test]
fn each_saved_run_gets_a_file_of_its_own() {
    let sandbox = Sandbox::new();
    let (_server, host, path) = start(&sandbox);
    let save = format!("POST {path}?faults=crash%3A+A%2C+at%3A+1s HTTP/1.1");
    for file in ["ring-0.yaml", "ring-0-2.yaml"] {
        let answer = send_request(&host, &save, &[&format!("Host: {host}"), "Content-Length: 0"]);
        assert!(answer.starts_with("HTTP/1.1 303"), "{answer}");
        assert!(answer.contains(&format!("saved={file}")), "{answer}");
        let saved = sandbox.read(file);
        assert!(saved.contains("crash: A"), "{saved}");
        sandbox.ring(&["replay", file, "--seed", "0"]);
    }
}
