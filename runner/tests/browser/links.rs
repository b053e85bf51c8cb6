//! Tests that the address names the view and the selected event, and that opening it shows them. These tests also run in
//! Firefox.

use serde_json::{Value, json};

use super::HtmlPage;
use super::driver::Browser;

/// Generates the timeline of the first seconds of `partition`.
fn short_partition() -> HtmlPage {
    HtmlPage::of(&["partition", "--seed", "0", "--until", "3s"])
}

/// Returns the view, the selected event and the time.
fn shown(browser: &mut Browser) -> Value {
    browser.wait_until("typeof page === 'object'");
    json!([browser.view(), browser.eval("page.view.selected"), browser.eval("page.now")])
}

/// Returns the address, once the page has brought it up to date.
fn address(browser: &mut Browser) -> String {
    browser.wait_until("location.hash === page.address.fragment()");
    browser.text("location.href")
}

/// Pastes the current address with another fragment.
fn paste(browser: &mut Browser, fragment: &str) {
    let file = browser.text("location.href.split('#')[0]");
    browser.navigate(&format!("{file}{fragment}"));
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_selected_event_survives_a_reload_and_can_be_pasted() {
    let page = short_partition();
    let browser = &mut Browser::open(&page.file, 1280, 800);
    assert!(address(browser).contains("#overview@"));
    browser.click_on("#show-sequence");
    // Several events have the same time, so that alone cannot name this one.
    browser.eval("page.choose(0, true)");
    browser.key("ArrowDown");
    assert!(browser.is("page.run.time[page.view.selected + 1] === page.now"));
    let (selected, link) = (shown(browser), address(browser));
    assert!(link.contains("#sequence@0s&event=1"), "{link}");
    browser.reload();
    assert_eq!(shown(browser), selected);
    assert_eq!(browser.texts("#tabs [aria-selected=true]"), json!(["Event"]));

    paste(browser, "#cluster@2.5s");
    assert_eq!((browser.view().as_str(), browser.number("page.now")), ("Cluster", 2.5e9));
    let (cluster, _) = (shown(browser), address(browser));
    browser.reload();
    assert_eq!(shown(browser), cluster, "a time between two events");
    browser.navigate(&link);
    assert_eq!(shown(browser), selected);

    browser.key("Escape");
    assert!(address(browser).ends_with("event=none"));
    browser.reload();
    assert_eq!(browser.number("page.view.selected"), -1.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_time_can_be_written_as_a_page_shows_it() {
    let page = HtmlPage::stale_read();
    let browser = &mut Browser::open(&page.file, 1280, 800);
    paste(browser, "#cluster@200000000");
    assert_eq!(browser.number("page.now"), 2e8, "earlier releases wrote nanoseconds");
    // A stale `event` must not override a time that the user has edited.
    paste(browser, "#cluster@0.3s&event=0");
    assert_eq!(browser.number("page.now"), 3e8);
    for nonsense in ["#nowhere@-1s&event=1e99&node=Z", "#%@@", "#cluster@99h"] {
        paste(browser, nonsense);
        assert_eq!(browser.view(), "Cluster", "{nonsense}");
        assert!(browser.is("page.now <= page.run.until"), "{nonsense}");
    }

    let page = short_partition();
    browser.go(&page.file);
    let event = browser.number("page.run.time.findIndex(time => time > 1e9 && time % 1e3 > 0)");
    let time = browser.text(&format!("page.words.clock(page.run.time[{event}])"));
    paste(browser, &format!("#sequence@{time}"));
    assert_eq!(browser.number("page.view.selected"), event, "{time}");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs a browser: `.ci/run browser`"]
fn a_timeline_in_a_report_has_an_address_of_that_report() {
    let page = HtmlPage::of_sweep(&["raft/flaws/no_read_index"]);
    let browser = &mut Browser::open(&page.file, 1280, 800);
    let link = browser.text("document.querySelector('.timeline').href");
    assert!(link.starts_with(&format!("file://{}#timeline=", page.file.display())), "{link}");
    browser.leave(|browser| drop(browser.eval(&format!("void (location.href = {link:?})"))));
    browser.wait_until("typeof page === 'object'");
    browser.click_on("#show-sequence");
    browser.eval("page.choose(5, true)");
    let (selected, link) = (shown(browser), address(browser));
    assert_eq!(browser.errors(), [""; 0]);

    let other = &mut Browser::start();
    other.navigate(&link);
    assert_eq!(shown(other), selected);
    assert_eq!(other.text("page.run.property"), "linearizable");
    other.leave(|browser| drop(browser.eval("void (location.hash = 'timeline=0')")));
    other.wait_until("document.querySelector('.missing') !== null");
    assert_eq!(other.errors(), [""; 0]);
}
