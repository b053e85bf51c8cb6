//! Tests `sim replay --interactive` by pressing keys in a pseudo-terminal and reading its screen.

use std::io::{Read as _, Write as _};
use std::num::NonZeroU16;
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};

use super::sandbox::{SIM, Sandbox};

/// A four-node Raft cluster that is split in half. With the bug `half_counts_as_majority`, two nodes count as a majority,
/// so each half elects a leader.
const EVEN: &str = include_str!("../../../scenarios/raft/even_cluster.yaml");
const REPLAY: [&str; 6] =
    ["replay", "even.yaml", "--set", "config.flaw=half_counts_as_majority", "--seed", "0"];

/// `sim` running in a pseudo-terminal.
struct TerminalSession {
    pty: Box<dyn MasterPty + Send>,
    keyboard: Box<dyn std::io::Write + Send>,
    output: Receiver<Vec<u8>>,
    screen: vt100::Parser,
    child: Box<dyn Child + Send + Sync>,
}

/// The byte sequences that a terminal sends for Enter and other special keys.
const ENTER: &str = "\r";
const RIGHT: &str = "\x1b[C";
const DOWN: &str = "\x1b[B";
const LEFT: &str = "\x1b[D";
const HOME: &str = "\x1b[H";
const CTRL_C: &str = "\x03";

/// How long to wait for expected output before failing.
const TIMEOUT: Duration = Duration::from_secs(60);

impl TerminalSession {
    #[expect(clippy::disallowed_methods, reason = "a terminal is read while keys are pressed")]
    fn new(sandbox: &Sandbox, (rows, cols): (u16, u16), more: &[&str]) -> Self {
        let size = PtySize { rows, cols, pixel_width: 0, pixel_height: 0 };
        let pair = native_pty_system().openpty(size).expect("a terminal");
        let mut command = CommandBuilder::new(SIM);
        command.args(REPLAY);
        command.arg("--interactive");
        command.args(more);
        command.cwd(sandbox.folder.path());
        command.env("TERM", "xterm-256color");
        let child = pair.slave.spawn_command(command).expect("the process starts");
        let mut reader = pair.master.try_clone_reader().expect("the terminal is readable");
        let keyboard = pair.master.take_writer().expect("the terminal is writable");
        let (sender, output) = channel();
        thread::spawn(move || {
            let mut bytes = [0; 4_096];
            while let Ok(count @ 1..) = reader.read(&mut bytes) {
                if sender.send(bytes[..count].to_vec()).is_err() {
                    return;
                }
            }
        });
        let screen = vt100::Parser::new(non_zero(rows), non_zero(cols), 0);
        Self { pty: pair.master, keyboard, output, screen, child }
    }

    fn press(&mut self, keys: &str) {
        self.keyboard.write_all(keys.as_bytes()).expect("the input can be written");
        self.keyboard.flush().expect("the input can be written");
    }

    /// Waits until the screen contains `text`, and returns the screen's contents.
    #[track_caller]
    fn wait_for(&mut self, text: &str) -> String {
        loop {
            let shown = self.screen.screen().contents();
            if shown.contains(text) {
                return shown;
            }
            match self.output.recv_timeout(TIMEOUT) {
                Ok(bytes) => self.screen.process(&bytes),
                Err(_) => panic!("no `{text}` on the screen:\n{shown}"),
            }
        }
    }

    /// Waits for the debugger to open at the violation, and goes to the first event. Returns the screen's contents.
    #[track_caller]
    fn rewind(&mut self) -> String {
        self.wait_for("188.194ms D    VIOLATED");
        self.press(HOME);
        self.wait_for("position 1 of ")
    }

    fn resize(&mut self, rows: u16, cols: u16) {
        let size = PtySize { rows, cols, pixel_width: 0, pixel_height: 0 };
        self.pty.resize(size).expect("the terminal can be resized");
        self.screen.screen_mut().set_size(non_zero(rows), non_zero(cols));
    }

    /// Waits for the process to exit, and returns its exit code.
    fn wait_for_exit(&mut self) -> u32 {
        let code = self.child.wait().expect("the process exits").exit_code();
        while let Ok(bytes) = self.output.recv_timeout(Duration::from_millis(200)) {
            self.screen.process(&bytes);
        }
        assert!(!self.screen.screen().alternate_screen(), "the terminal is restored");
        code
    }
}

fn non_zero(number: u16) -> NonZeroU16 {
    NonZeroU16::new(number).expect("a terminal has rows and columns")
}

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("even.yaml", EVEN);
    sandbox
}

#[test]
fn a_run_is_stepped_through_forward_and_backward() {
    let sandbox = sandbox();
    let mut terminal = TerminalSession::new(&sandbox, (24, 80), &[]);
    let shown = terminal.rewind();
    assert!(shown.contains("VIOLATED: one_leader_per_term"), "{shown}");
    assert!(shown.contains("pending"), "{shown}");
    terminal.press(RIGHT);
    let shown = terminal.wait_for("position 2 of ");
    assert!(shown.contains("A timer Election"), "{shown}");
    terminal.press(RIGHT);
    terminal.wait_for("position 3 of ");
    terminal.press(LEFT);
    terminal.wait_for("position 2 of ");
    // Jump to the violation. The screen should then show the state of the node on which the violation was detected.
    terminal.press("v");
    let shown = terminal.wait_for("188.194ms D    VIOLATED");
    assert!(shown.contains("D      leader") && shown.contains("B      leader"), "{shown}");
    // Search for a message type: first forwards, then backwards.
    terminal.press("/Vote");
    terminal.wait_for("find (message type, property or any text): Vote");
    terminal.press(ENTER);
    terminal.wait_for("no more events match `Vote`");
    terminal.press(",");
    terminal.wait_for("<- C Vote(term 1, granted)");
    terminal.press("s");
    terminal.wait_for("state of A");
    terminal.press("q");
    assert_eq!(terminal.wait_for_exit(), 0);
}

#[test]
fn a_decision_can_be_changed_saved_and_undone() {
    let sandbox = sandbox();
    let mut terminal = TerminalSession::new(&sandbox, (30, 110), &[]);
    terminal.rewind();
    terminal.press("/becomes candidate");
    terminal.press(ENTER);
    terminal.wait_for("no more events match");
    terminal.press("/candidate");
    terminal.press(ENTER);
    terminal.wait_for("-> A RequestVote(term 1, last 0/0)");
    terminal.press("b");
    terminal.wait_for("message: B -> A RequestVote#1");
    // The first menu entry is a timer reset, so move down to the message.
    terminal.press(DOWN);
    terminal.press(ENTER);
    terminal.wait_for("new value (drop, or a delay such as 5ms):");
    terminal.press("soon");
    terminal.press(ENTER);
    terminal.wait_for("enter drop, or a delay such as 5ms");
    terminal.press("\x7f\x7f\x7f\x7fdrop");
    terminal.press(ENTER);
    terminal.wait_for("changed: message: B -> A RequestVote#1, drop: true");
    terminal.wait_for("-> A RequestVote(term 1, last 0/0) (lost)");
    terminal.press("w");
    terminal.wait_for("save the scenario as:");
    terminal.press("branch.yaml");
    terminal.press(ENTER);
    terminal.wait_for("saved to branch.yaml");
    terminal.press("u");
    terminal.wait_for("undone: message: B -> A RequestVote#1");
    terminal.press(CTRL_C);
    assert_eq!(terminal.wait_for_exit(), 130);
    let kept = sandbox.read("branch.yaml");
    assert!(kept.contains("- message: B -> A RequestVote#1\n    drop: true"), "{kept}");
    let output = sandbox.sim(&["replay", "branch.yaml", "--seed", "0", "--all"]);
    assert!(output.out.contains("RequestVote"), "{}", output.out);
}

#[test]
fn a_node_is_crashed_and_a_request_is_sent() {
    let sandbox = sandbox();
    let mut terminal = TerminalSession::new(&sandbox, (30, 110), &[]);
    terminal.rewind();
    terminal.press("f");
    terminal.wait_for("fault (for example `cut: A -> B`): crash: A");
    terminal.press("Z");
    terminal.press(ENTER);
    terminal.wait_for("unknown node `AZ`");
    terminal.press("\x7f");
    terminal.press(ENTER);
    terminal.wait_for("changed: crash: A, at: 1ns");
    terminal.press("r");
    terminal.wait_for("request (for example `do: get x`): through: A, do: ");
    terminal.press("get x");
    terminal.press(ENTER);
    terminal.wait_for("changed: through: A, do: get x, at: 1ns");
    terminal.press("u");
    terminal.wait_for("undone: through: A, do: get x, at: 1ns");
    terminal.press("w");
    terminal.press("crashed.yaml");
    terminal.press(ENTER);
    terminal.wait_for("saved to crashed.yaml");
    terminal.press("q");
    assert_eq!(terminal.wait_for_exit(), 0);
    let kept = sandbox.read("crashed.yaml");
    assert!(kept.contains("crash: A") && !kept.contains("get x"), "{kept}");
}

#[test]
fn a_screen_that_is_too_small_says_so_and_one_that_grows_is_used() {
    let sandbox = sandbox();
    let mut terminal = TerminalSession::new(&sandbox, (8, 40), &[]);
    terminal.wait_for("too small");
    terminal.resize(24, 100);
    terminal.wait_for("pending");
    terminal.press("q");
    assert_eq!(terminal.wait_for_exit(), 0);
}

#[test]
fn without_a_terminal_it_is_refused() {
    let sandbox = sandbox();
    let output = sandbox.sim(&[&REPLAY[..], &["--interactive"]].concat()).assert_code(2);
    assert!(output.err.contains("--interactive needs a terminal"), "{}", output.err);
    let both = ["--interactive", "--export", "jepsen"];
    let output = sandbox.sim(&[&REPLAY[..], &both].concat()).assert_code(2);
    assert!(output.err.contains("cannot be used with"), "{}", output.err);
}
