//! Tests `sim play` in a real browser, by clicking the page's controls to change the simulated run.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use serde_json::json;

use super::driver::Browser;

const PLAYGROUND: &str = include_str!("../../../scenarios/raft/playground.yaml");

/// A three-node Raft cluster without faults, which quickly elects a leader.
pub(super) const FAULT_FREE: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, timeout: 1s }
run: { for: 5s, seeds: 0..10 }
expect: { always: all, eventually: { reply: 2s } }
";

/// A running `sim play` server in a temporary folder.
pub(super) struct PlayServer {
    server: Child,
    pub(super) address: String,
    pub(super) folder: tempfile::TempDir,
}

impl PlayServer {
    pub(super) fn of(scenario: &str, arguments: &[&str]) -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        std::fs::write(folder.path().join("calm.yaml"), scenario).expect("the file is accessible");
        let mut server = Self::sim(folder.path(), &["play", "calm.yaml", "--no-browser"])
            .args(arguments)
            .env_remove("SSH_CONNECTION")
            .stdout(Stdio::piped())
            .spawn()
            .expect("the process starts");
        let output = BufReader::new(server.stdout.take().expect("the stream is piped"));
        let address = output
            .lines()
            .next()
            .expect("the server prints its address")
            .expect("the output is UTF-8");
        Self { server, address, folder }
    }

    pub(super) fn sim(folder: &Path, arguments: &[&str]) -> Command {
        let mut sim = Command::new(env!("CARGO_BIN_EXE_sim"));
        sim.args(arguments).current_dir(folder);
        sim
    }

    pub(super) fn open(&self) -> Browser {
        let mut browser = Browser::start();
        browser.size(1280, 900, false);
        browser.visit(&self.address);
        browser
    }
}

impl Drop for PlayServer {
    fn drop(&mut self) {
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}

/// Finds the button with this text, tags it with a CSS class, and returns a selector for clicking it.
pub(super) fn button(browser: &mut Browser, text: &str) -> &'static str {
    let mark = format!(
        "(() => {{ document.querySelector('.sought')?.classList.remove('sought'); \
         const found = [...document.querySelectorAll('#body button')].find(it => it.textContent === {text:?}); \
         found?.classList.add('sought'); return found !== undefined; }})()"
    );
    assert!(browser.is(&mark), "no button `{text}`: {}", body(browser));
    ".sought"
}

pub(super) fn body(browser: &mut Browser) -> String {
    browser.text("document.getElementById('body').innerText")
}

/// Selects the event in which the first leader is elected, and returns the leader's name.
pub(super) fn choose_leader(browser: &mut Browser) -> String {
    browser.eval(
        "page.choose([...page.run.role].findIndex(role => page.run.text(role) === 'leader'), true)",
    );
    browser.text("page.words.place(page.run.place[page.view.selected])")
}

/// A JavaScript expression that lists the nodes that become leader, in order.
pub(super) const LEADERS: &str = "[...page.run.role.keys()].filter(id => page.words.turns(id).includes('leader'))\
                       .map(id => page.words.place(page.run.place[id])).join()";

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_leader_is_crashed_by_a_click_and_a_link_is_cut_instead() {
    let play = PlayServer::of(FAULT_FREE, &[]);
    let mut browser = play.open();
    let leader = choose_leader(&mut browser);
    assert_eq!(browser.text(LEADERS), leader, "without a fault there is one leader");
    let crash = button(&mut browser, &format!("crash {leader}"));
    browser.follow(crash);
    let leaders = browser.text(LEADERS);
    let next = leaders.strip_prefix(&format!("{leader},")).expect("there is a new leader");
    assert!(!next.starts_with(&leader), "{leaders}");
    assert!(body(&mut browser).contains(&format!("crash: {leader}")));

    browser.back();
    assert_eq!(browser.text(LEADERS), leader, "going back restores the original run");
    choose_leader(&mut browser);
    let other = if leader == "A" { "B" } else { "A" };
    let cut = button(&mut browser, &format!("{leader} → {other}"));
    browser.follow(cut);
    let save = button(&mut browser, "save as a scenario");
    browser.follow(save);
    assert!(body(&mut browser).contains("calm-0.yaml --seeds 10000"), "{}", body(&mut browser));

    let fingerprint = browser.text("page.run.fingerprint");
    let again = ["replay", "calm-0.yaml", "--html", "again.html"];
    PlayServer::sim(play.folder.path(), &again).output().expect("sim runs");
    let again = std::fs::read_to_string(play.folder.path().join("again.html"))
        .expect("the page is readable");
    assert!(
        again.contains(&fingerprint),
        "the saved run does not have the fingerprint {fingerprint}"
    );
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_message_is_lost_by_a_click() {
    let play = PlayServer::of(FAULT_FREE, &[]);
    let mut browser = play.open();
    let sends = "page.choose([...page.run.message.sent].find((_, it) => page.run.kindOf(it) === 'RequestVote'), true)";
    browser.eval(sends);
    let lose = button(&mut browser, "drop");
    browser.follow(lose);
    assert!(browser.is("page.words.effects(page.view.selected).some(([, , message]) => \
                        message >= 0 && page.run.message.end[message] === END.lost)"));
    assert!(body(&mut browser).contains("RequestVote#1, drop: true"));
    let undo = button(&mut browser, "undo last change");
    browser.follow(undo);
    assert!(body(&mut browser).contains("No changes yet"));
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_change_that_cannot_be_made_says_why() {
    let play = PlayServer::of(FAULT_FREE, &[]);
    let mut browser = play.open();
    browser.visit(&format!("{}?faults=crash%3A+Z%2C+at%3A+1s", play.address));
    let body = body(&mut browser);
    assert!(body.contains("crash: Z, at: 1s: unknown node `Z`"), "{body}");
    assert!(body.contains("No changes yet"), "{body}");
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn three_clicks_make_a_flawed_raft_fail() {
    // Enable a bug that lets an isolated leader serve stale reads. Make the clients access a single key at a high rate,
    // so that they trigger the bug.
    let flaw = ["--set", "config={ reads: read_index, flaw: no_read_index }"];
    let busy = ["--set", "clients={ count: 4, rate: 50/s, timeout: 1s, keys: 1 }"];
    let play = PlayServer::of(FAULT_FREE, &[&flaw[..], &busy, &["--seed", "1"]].concat());
    let mut browser = play.open();
    assert_eq!(browser.text("page.run.verdict"), "passed");
    // The three clicks zoom out to the whole run, select an event at the leader, and isolate the leader.
    browser.click_on("#show-sequence");
    browser.click_on("#whole");
    let moment = "page.run.role.findLastIndex((role, id) => \
                  page.run.text(role) === 'leader' && page.run.time[id] < 5e8)";
    let (x, y) = super::position_of(&mut browser, moment);
    browser.click(x, y);
    let leader = browser.text("page.words.place(page.run.place[page.view.selected])");
    let cut = button(&mut browser, &format!("isolate {leader}"));
    browser.follow(cut);
    assert_eq!(browser.text("page.run.verdict"), "violated");
    assert_eq!(browser.text("page.run.property"), "linearizable");
    assert_eq!(browser.texts(".badge, .notice"), json!(["violated"]));
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn no_single_click_makes_correct_raft_fail() {
    let play = PlayServer::of(PLAYGROUND, &["--for", "4s"]);
    let mut browser = play.open();
    // Select the event in which the leader is elected. The leader sends messages in this event, so the page also offers
    // actions that apply to messages.
    let leader = choose_leader(&mut browser);
    let changes = browser.texts("#body .act:not(.node, .side, :disabled)");
    let changes =
        changes.as_array().expect("the value is an array").iter().filter_map(|it| it.as_str());
    let mut changes: Vec<&str> = changes.filter(|it| !it.starts_with("save")).collect();
    changes.sort_unstable();
    changes.dedup();
    let crash = format!("crash {leader}");
    for wanted in [&crash, "partition A,B | C,D,E", "fire Heartbeat now"] {
        assert!(changes.contains(&wanted), "{wanted}: {changes:?}");
    }
    for change in changes {
        choose_leader(&mut browser);
        let click = button(&mut browser, change);
        browser.follow(click);
        assert_eq!(browser.texts(".badge, .refused"), json!(["passed"]), "{change}");
        browser.back();
    }
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_permanent_fault_that_blocks_a_liveness_property_is_named() {
    let play = PlayServer::of(PLAYGROUND, &[]);
    let mut browser = play.open();
    browser.eval("page.open('cluster', 2e9)");
    browser.click_on(".node-card:nth-child(2)");
    browser.click_on("#permanent");
    let pause = button(&mut browser, "pause B");
    browser.follow(pause);
    assert_eq!((browser.view().as_str(), browser.number("page.now")), ("Cluster", 2_000_000_001.0));
    let cluster = browser.text("document.getElementById('cluster').innerText");
    assert!(cluster.contains("pause ") && !cluster.contains("No fault is in force"), "{cluster}");
    assert_eq!(browser.texts(".badge"), json!(["passed"]));
    let notice = browser.texts(".notice").to_string();
    assert!(
        notice.contains("same_log was dropped")
            && notice.contains("permanent fault pause: B at 2.00s"),
        "{notice}"
    );
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn any_partition_can_be_made_and_a_timer_fires_now() {
    let play = PlayServer::of(PLAYGROUND, &[]);
    let mut browser = play.open();
    browser.eval("page.open('cluster', 2e9)");
    browser.click_on(".side:nth-child(2)");
    browser.click_on(".side:nth-child(4)");
    let partition = button(&mut browser, "partition A,D | B,C,E");
    browser.follow(partition);
    let faults =
        "page.run.bands.map(it => [it.groups, page.run.time[it.from], page.run.time[it.until]])";
    assert_eq!(
        browser.eval(faults),
        json!([[[[0, 3], [1, 2, 4]], 2_000_000_001_u64, 4_000_000_001_u64]])
    );

    // Fire the timer at 11s, after the deadline for having a stable leader has passed. The resulting election must not
    // fail the run.
    browser.eval("page.open('cluster', 11e9)");
    browser.eval("page.panel.hold(page.instant.nodes.findIndex(it => it.role === 'follower'))");
    let fire = button(&mut browser, "fire Election now");
    browser.follow(fire);
    let fires = "page.run.time.some((time, id) => time === 11e9 + 1 && page.words.event(id) === 'Election fires')";
    assert!(browser.is(fires));
    assert_eq!(browser.texts(".badge, .refused"), json!(["passed"]));
    let undo = button(&mut browser, "undo last change");
    browser.follow(undo);
    assert_eq!(
        browser.number("page.run.about.play.changes.length"),
        1.0,
        "only the partition is left"
    );
    assert_eq!(browser.errors(), [""; 0]);
}
