//! Tests the timeline's cluster view, which shows the state of all nodes at one instant.

use serde_json::json;

use super::HtmlPage;
use super::driver::Browser;

fn at(page: &HtmlPage, millis: u64) -> Browser {
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.eval(&format!("page.open('cluster', {millis}e6)"));
    browser
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn it_shows_roles_timers_cut_links_and_logs_that_diverge() {
    // At 323 ms, C is partitioned from the others. It still acts as leader, although A has been elected in a later
    // term.
    let page = HtmlPage::stale_read();
    let mut browser = at(&page, 323);
    assert_eq!(browser.texts(".node-card h4 span"), json!(["leader", "follower", "leader"]));
    assert_eq!(browser.texts(".fields div:first-child dd"), json!(["2", "2", "1"]), "the terms");
    assert_eq!(
        browser.texts(".node-card:nth-child(2) .timer span:first-child"),
        json!(["Election"])
    );
    assert_eq!(browser.texts("#in-force b"), json!(["partition C | A,B"]));
    assert_eq!(browser.number("document.querySelectorAll('#network .cut').length"), 2.0);
    assert_eq!(
        browser.texts("#logs tr:nth-child(2) .entry"),
        json!(["1no-op", "2no-op", "2put z 1"])
    );
    assert_eq!(browser.texts("#logs tr:nth-child(4) .entry"), json!(["1no-op"]));
    browser.click_on(".node-card:nth-child(3)");
    assert!(browser.text("document.getElementById('whole-state').innerText").contains("applied"));

    // This scenario reproduces Figure 8 of the Raft paper, in which two leaders write different entries at the same
    // index.
    let page = HtmlPage::of(&["raft/flaws/commits_old_terms", "--seed", "0"]);
    browser.go(&page.file);
    browser.key("2");
    assert!(
        browser.text("document.getElementById('logs').innerText").contains("They diverge at index")
    );
    assert!(browser.number("document.querySelectorAll('#logs .entry.conflict').length") >= 2.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn it_plays_pauses_and_steps_in_both_directions() {
    let page = HtmlPage::of(&["raft/playground", "--seed", "0"]);
    let mut browser = at(&page, 0);
    let shown = "document.querySelector('.stage').innerText";
    browser.key("ArrowDown");
    assert!(browser.text("document.getElementById('cards').innerText").contains("candidate"));
    let (event, election) = (browser.number("page.event"), browser.text(shown));
    // Advance by one event to see the `RequestVote` messages. The candidate does not send them until it has written its
    // own vote to disk.
    browser.key("ArrowRight");
    assert!(browser.text("document.getElementById('flying').innerText").contains("RequestVote"));
    assert!(browser.number("document.querySelectorAll('#network .message').length") >= 4.0);
    browser.click_on("#step-back");
    assert_eq!((browser.number("page.event"), browser.text(shown)), (event, election));

    let speed = "Number(document.getElementById('speed').value)";
    let before = browser.number(speed);
    browser.key("+");
    assert!(browser.number(speed) > before);
    browser.click_on("#play");
    browser.wait_until("document.getElementById('cards').innerText.includes('leader\\n')");
    browser.wait_until(&format!("page.event > {event} + 10"));
    browser.click_on("#play");
    let paused = browser.number("page.now");
    browser.settle();
    assert_eq!(browser.number("page.now"), paused);
    browser.key("3");
    assert!(browser.is("page.view.selected === page.event"), "the views share their time");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_protocol_without_highlights_is_shown_from_its_printed_state() {
    let page = HtmlPage::of(&["multi_paxos/partition", "--seed", "0", "--until", "1s"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    // Every built-in protocol has highlights, so they are removed from the run.
    browser.eval("page.run.changed = page.run.changed.map(all => all.filter((_, at) => !isHighlight(page.run.text(all[at & ~1]))))");
    browser.eval("page.open('cluster', 1e9)");
    let fields = browser.texts(".node-card:nth-child(2) dt").to_string();
    assert!(fields.contains("promised") && fields.contains("chosen"), "{fields}");
    assert!(browser.number("document.querySelectorAll('#logs .entry').length") > 3.0);
    let items = r#"listItems('[a, (b, c), "d, \\"e", {f: [1, 2]}]')"#;
    assert_eq!(browser.eval(items), json!(["a", "(b, c)", r#""d, \"e""#, "{f: [1, 2]}"]));
    assert_eq!(browser.errors(), [""; 0]);
}
