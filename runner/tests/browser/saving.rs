//! Tests that a scenario that `sim play` saves is the run on the page. These tests also run in Firefox.

use serde_json::{Value, json};
use sim_core::internal::hash::Fingerprint;

use super::driver::Browser;
use super::play::{FAULT_FREE, PlayServer, body, button, choose_leader};

/// A shorter `partition`. Its open loop adds clients while there is no leader.
const PARTITION: &str = "\
about: C is cut off, and then all faults heal.
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 15/s, timeout: 500ms }
script:
  - { at: 400ms, through: C, do: put k 6, expect: ok }
  - { at: 2s, through: C, do: get k, expect: value 6 }
faults: [{ partition: 'A,B | C', at: 1s, until: 1500ms }]
run: { for: 3s, seeds: 0..10 }
expect: { always: all, eventually: { reply: 1s, same_log: 1s }, sometimes: [leader_elected] }
";

fn click(browser: &mut Browser, text: &str) {
    let button = button(browser, text);
    browser.follow(button);
}

/// Selects a time and a node.
fn select(browser: &mut Browser, seconds: f64, node: usize) {
    browser.eval(&format!("void (page.open('cluster', {seconds}e9), page.panel.hold({node}))"));
}

/// Types a request, and sends it with the Enter key.
fn send(browser: &mut Browser, request: &str) {
    browser.eval(&format!(
        "(input => (input.value = {request:?}, input.focus()))(document.querySelector('.request input'))"
    ));
    browser.leave(|browser| browser.press_key("Enter"));
}

/// Saves the run, checks that `sim run` gives the file the page's `verdict` and fingerprint, and returns the file's text with
/// single spaces.
fn save(play: &PlayServer, browser: &mut Browser, verdict: &str) -> String {
    let state =
        "[page.views.current, page.now, page.view.selected, page.panel.held, page.run.fingerprint]";
    let before = browser.eval(state);
    assert_eq!(browser.texts(".badge, .refused"), json!([verdict]), "{}", browser.texts(".notice"));
    click(browser, "save as a scenario");
    assert_eq!(browser.eval(state), before, "saving keeps the view");

    let (folder, file) = (play.folder.path(), play.folder.path().join("calm-0.yaml"));
    let text = std::fs::read_to_string(&file).expect("the file was saved");
    let output = PlayServer::sim(folder, &["run", "calm-0.yaml", "--format=json"])
        .output()
        .expect("sim runs");
    let codes = [("passed", 0), ("violated", 1), ("undecided", 3)];
    let code = codes.iter().find(|(name, _)| *name == verdict).map(|(_, code)| *code);
    assert_eq!(output.status.code(), code, "{text}\n{output:?}");
    // The fingerprint of a sweep hashes the seed and the fingerprint of each run.
    let of_page = u64::from_str_radix(&browser.text("page.run.fingerprint"), 16);
    let mut of_sweep = Fingerprint::default();
    [0, of_page.expect("it is hexadecimal")].into_iter().for_each(|word| of_sweep.absorb(word));
    let summary: Value = serde_json::from_slice(&output.stdout).expect("the report is JSON");
    assert_eq!(summary["fingerprint"], format!("{:016x}", of_sweep.value()), "{text}");
    std::fs::remove_file(file).expect("the file can be removed");
    assert_eq!(browser.errors(), [""; 0]);
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn each_kind_of_change_is_saved_as_it_was_played() {
    let play =
        PlayServer::of(FAULT_FREE, &["--for", "1s", "--set", "expect.eventually.reply=500ms"]);
    let browser = &mut play.open();
    let leader = choose_leader(browser);
    let faults =
        ["crash", "pause", "isolate", "send to"].map(|action| format!("{action} {leader}"));
    let others =
        ["stop its clock", "partition A | B,C", "fire Heartbeat now", "drop", "delay by 1s"];
    let cut = format!("{leader} → {}", if leader == "A" { "B" } else { "A" });
    for change in faults.iter().chain([&cut]).map(String::as_str).chain(others) {
        browser.visit(&play.address);
        choose_leader(browser);
        click(browser, change);
        let text = save(&play, browser, "passed");
        assert!(text.contains("with 1 change.") && !text.contains("resume: "), "{change}: {text}");
    }
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn repairs_are_saved_and_the_buttons_stay_with_their_node() {
    let play =
        PlayServer::of(FAULT_FREE, &["--for", "2500ms", "--set", "expect.eventually.reply=500ms"]);
    let browser = &mut play.open();
    select(browser, 1.0, 2);
    for change in ["crash C", "restart C", "pause C", "resume C", "isolate C", "heal all links"] {
        click(browser, change);
        browser.eval("page.seek(page.now + 1e8)");
    }
    assert!(save(&play, browser, "passed").contains("with 6 changes."));
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_request_leaves_the_earlier_events_and_the_expected_replies_alone() {
    let play = PlayServer::of(PARTITION, &[]);
    let browser = &mut play.open();
    let earlier = "[...page.run.time.subarray(0, page.run.at(2.6e9))].map((time, id) => time + page.words.whole(id)).join()";
    let unchanged = browser.text(earlier);
    select(browser, 2.6, 1);
    send(browser, "fetch x");
    let refusal = browser.texts(".refused").to_string();
    assert!(refusal.contains("The operations are: put, get"), "{refusal}");
    assert_eq!(browser.text("document.querySelector('.request input').value"), "fetch x");

    send(browser, "put x 77");
    assert!(body(browser).contains("through: B, do: \"put x 77\""), "{}", body(browser));
    assert!(browser.text(earlier) == unchanged, "an event before the request has changed");
    assert!(
        browser
            .is("page.run.operations.some(it => it.asked === 'put x 77' && it.scripted && it.ok)")
    );
    let text = save(&play, browser, "passed");
    assert!(text.contains("expect: value 6") && text.contains("`sometimes` was dropped"), "{text}");
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn the_page_and_the_file_say_what_was_dropped() {
    let play = PlayServer::of(PARTITION, &[]);
    let browser = &mut play.open();
    for (node, crash) in ["crash A", "crash B"].into_iter().enumerate() {
        select(browser, 1.8, node);
        browser.click_on("#permanent");
        click(browser, crash);
    }
    let (text, page) = (save(&play, browser, "passed"), browser.text("document.body.innerText"));
    for sentence in [
        "`reply` and `same_log` were dropped, because no quorum remains after the permanent fault `crash: B` at 1.80s.",
        "The `expect` of 1 scripted request was dropped",
        "`sometimes` was dropped",
    ] {
        assert!(text.contains(sentence), "{sentence}: {text}");
        assert!(page.contains(&sentence.replace('`', "")), "{sentence}: {page}");
    }
    assert!(
        !text.contains("all faults heal"),
        "the original description is no longer true: {text}"
    );
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn the_scenarios_own_partition_can_be_healed() {
    let play = PlayServer::of(PARTITION, &[]);
    let browser = &mut play.open();
    select(browser, 1.2, 0);
    click(browser, "heal all links");
    assert_eq!(browser.number("page.run.time[page.run.bands[0].until]"), 1_200_000_001.0);
    assert!(!body(browser).contains("heal all links"), "no link is cut any longer");
    save(&play, browser, "passed");
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_violation_and_a_change_without_effect_are_no_pass_in_either_place() {
    let flaw = ["--set", "config.flaw=needs_every_vote"];
    let play =
        PlayServer::of(FAULT_FREE, &[&flaw[..], &["--set", "expect={ always: all }"]].concat());
    let browser = &mut play.open();
    choose_leader(browser);
    browser.click_on("#permanent");
    let leader = browser.text("page.words.place(page.run.place[page.view.selected])");
    click(browser, &format!("crash {leader}"));
    save(&play, browser, "violated");

    browser
        .visit(&format!("{}?schedule=message: A -> B RequestVote%2399, drop: true", play.address));
    assert!(browser.texts(".notice").to_string().contains("RequestVote#99"));
    save(&play, browser, "undecided");
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_timer_fires_now_on_a_clock_that_drifts() {
    let nodes =
        "nodes=[{ name: A, clock: { drift: +200ppm } }, { name: B, clock: { drift: -200ppm } }, C]";
    let play = PlayServer::of(FAULT_FREE, &["--set", nodes]);
    let browser = &mut play.open();
    for node in [0, 1] {
        browser.visit(&play.address);
        select(browser, 0.1, node);
        click(browser, "fire Election now");
        let fired = browser.number("page.run.time[page.run.what.indexOf(TIMER)]");
        assert!((100_000_001.0..100_000_004.0).contains(&fired), "{fired}");
    }
    save(&play, browser, "passed");
}
