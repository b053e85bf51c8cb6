//! Tests the HTML report that `sim run` writes.

use serde_json::json;

use super::HtmlPage;
use super::driver::Browser;

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn it_shows_when_the_service_was_unavailable_and_what_was_never_tried() {
    let page = HtmlPage::of_sweep(&["partition", "--seeds", "5", "--coverage"]);
    let mut browser = Browser::start();
    browser.size(390, 844, true);
    browser.go(&page.file);
    assert_eq!(browser.texts(".badge"), json!(["passed"]));
    let text = browser.text("document.body.innerText");
    for part in ["ended from 5", ": 0% of them", "linearizable", "handled by", "disk_fails"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(text.contains("no reply") && !text.contains("failed (dashed)"), "{text}");
    assert_eq!(browser.texts(".columns b"), json!(["crash", "partition"]));
    assert_eq!(browser.number("document.querySelectorAll('.chart canvas').length"), 2.0);
    assert_eq!(browser.number("document.documentElement.scrollWidth"), 390.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn of_several_scenarios_the_failure_comes_first_with_its_replay_command() {
    let attack = "about='</script><img src=x onerror=alert(1)>'";
    let flaw = ["--set", "config.flaw=vote_not_durable", "--set", attack, "--seeds", "3"];
    let page = HtmlPage::of_sweep(&[&["raft/playground", "raft/lost_vote"][..], &flaw].concat());
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.wait_until("document.querySelector('.cause') !== null");
    assert_eq!(
        browser.texts(".scenario > summary b"),
        json!(["scenarios/raft/lost_vote.yaml", "scenarios/raft/playground.yaml"])
    );
    let cause = browser.text("document.querySelector('.cause').innerText");
    assert!(
        cause.contains("voted for")
            && cause.contains(" replay scenarios/raft/lost_vote.yaml --seed "),
        "{cause}"
    );
    browser.click_on(".scenario:not([open]) > summary");
    browser.wait_until("document.querySelectorAll('.about').length === 2");
    assert!(browser.text("document.querySelector('.about').textContent").contains("onerror"));
    assert_eq!(browser.number("document.images.length"), 0.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_offending_operations_are_drawn_and_lead_to_the_timeline() {
    let page = HtmlPage::of_sweep(&["raft/flaws/no_read_index"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_eq!(
        browser.texts(".operation .what"),
        json!(["c1#1 put z 1 → done", "c2#1 get z → absent"])
    );
    assert!(browser.is("(([write, read]) => write.right < read.left && read.width > 50)\
         ([...document.querySelectorAll('.operation i')].map(it => it.getBoundingClientRect()))"));
    // The test can only observe its own tab.
    browser.eval("document.querySelector('.operation').target = ''");
    browser.follow(".operation");
    browser.wait_until("typeof page === 'object'");
    assert_eq!((browser.view().as_str(), browser.number("page.now")), ("Sequence diagram", 322e6));
    assert_eq!(browser.text("page.run.property"), "linearizable");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_grid_has_its_plots_its_table_and_its_failures() {
    let matrix =
        "--set=matrix={ case: { '</text><u>&': {}, flawed: { config.flaw: vote_not_durable } } }";
    let page =
        HtmlPage::of_sweep(&["raft/lost_vote", "--seeds=3", "--set=measure=[latency]", matrix]);
    let mut browser = Browser::start();
    browser.size(390, 844, true);
    browser.go(&page.file);
    browser
        .wait_until("[...document.images].filter((image) => image.naturalWidth > 0).length === 2");
    assert_eq!(browser.texts("h2"), json!(["Cells that did not pass", "latency", "Requests"]));
    let cells = ["</text><u>&", "flawed"];
    assert_eq!(browser.texts(".grid-table td:first-child"), json!(cells.repeat(2)));
    assert_eq!(browser.texts(".grid-table .bad"), json!(["FAILED", "FAILED"]));
    assert_eq!(browser.number("document.documentElement.scrollWidth"), 390.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_table_of_faults_has_a_bar_for_each_outage() {
    let page = HtmlPage::of_sweep(&["partition", "--seeds=2", "--set=faults=each"]);
    let browser = &mut Browser::open(&page.file, 1280, 800);
    assert_eq!(browser.texts("h2"), json!(["One fault at a time"]));
    let mut width =
        |row| browser.number(&format!("document.querySelectorAll('.outage')[{row}].offsetWidth"));
    let [no_fault, leader_killed, all_down] = [0, 7, 13].map(&mut width);
    assert!(
        no_fault < leader_killed && leader_killed < all_down,
        "{no_fault} {leader_killed} {all_down}"
    );
    assert_eq!(browser.errors(), [""; 0]);

    let phone = &mut Browser::open(&page.file, 390, 800);
    let edge =
        phone.number("document.querySelector('.fault-table table').getBoundingClientRect().right");
    assert!(edge <= 390.0, "the table ends at {edge}");
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_failing_row_links_to_its_timeline() {
    let flaw = "--set=config.flaw=needs_every_vote";
    let page = HtmlPage::of_sweep(&["partition", "--seeds=1", "--set=faults=each", flaw]);
    let browser = &mut Browser::open(&page.file, 1280, 400);
    let section = "[...document.querySelectorAll('section')].at(-1)";
    let top = format!("{section}.getBoundingClientRect().top");
    assert!(browser.number(&top) > 400.0);
    let click = "[...document.querySelectorAll('.fault-table a')].at(-1).click()";
    assert!(browser.number(&format!("({click}, {top})")) < 400.0);
    let timelines = format!("Number({section}.textContent.includes('timeline'))");
    assert!(browser.number(&timelines) > 0.0);
    assert_eq!(browser.errors(), [""; 0]);
}
