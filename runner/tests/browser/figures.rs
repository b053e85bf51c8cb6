//! Tests that a page shows only figures that the run has, and that they can be found and read.

use serde_json::json;

use super::HtmlPage;
use super::driver::Browser;

fn failing_table() -> HtmlPage {
    let flaw = "--set=config.flaw=needs_every_vote";
    HtmlPage::of_sweep(&[
        "raft/playground",
        "--seeds=1",
        "--set=faults=each",
        "--set=nodes=3",
        flaw,
    ])
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_rows_timeline_has_the_figures_of_the_report_and_an_outage_without_an_end() {
    let page = failing_table();
    let browser = &mut Browser::open(&page.file, 1280, 800);
    let row = "[...document.querySelectorAll('section')].find(it => it.firstChild.textContent === 'leader, lost for good')";
    let events = browser.text(&format!("/[\\d,]+ events/.exec({row}.textContent)[0]"));
    let outage = browser.text(
        "[...document.querySelectorAll('.fault-table tr')].filter(it => it.textContent.includes('lost for good')).at(-1).querySelector('.time').textContent",
    );
    browser.leave(|browser| {
        drop(browser.eval(&format!("location.href = {row}.querySelector('.timeline').href")))
    });
    browser.wait_until("typeof page === 'object'");
    assert!(browser.texts(".whence").to_string().contains(&events), "{events}");
    let text = browser.texts(".outages").to_string();
    let length = browser.text("rough(lengthOf(page.views.overview.service.outages[0]))");
    let seconds = |text: &str| text.trim_end_matches('s').parse::<f64>().expect("seconds");
    assert_eq!(seconds(&length), seconds(&outage));
    assert!(text.contains("had not ended") && text.contains("in the ending"), "{text}");
    assert_eq!(browser.number("document.querySelectorAll('.outage.open').length"), 1.0);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_requests_of_the_ending_are_not_counted() {
    let page = HtmlPage::partition();
    let browser = &mut Browser::open(&page.file, 1280, 800);
    let report = HtmlPage::of_sweep(&["partition", "--seed", "0"]);
    let tiles = "[...document.querySelectorAll('.tiles div')].slice(-3).map(it => it.textContent)";
    let figures = browser.eval(tiles);
    assert_eq!(browser.texts(".outage.open"), json!([]), "this outage ends");
    assert!(browser.texts(".whence").to_string().contains(" events in 20s"));
    browser.go(&report.file);
    assert_eq!(browser.eval(tiles), figures);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_random_timer_that_never_fires_shows_its_distribution() {
    let page = HtmlPage::of(&["double-spend", "--seed", "757"]);
    let browser = &mut Browser::open(&page.file, 1280, 800);
    browser.eval("page.open('cluster', page.run.time[page.run.opens])");
    let timers = browser.texts(".timer span:last-child").to_string();
    assert!(timers.contains("mean 40"), "{timers}");
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_search_finds_changes_of_state_and_says_if_it_finds_nothing() {
    let page = HtmlPage::partition();
    let browser = &mut Browser::open(&page.file, 1280, 800);
    browser.key("3");
    let mut search = |text: &str| {
        browser.eval(&format!(
            "(box => (box.value = {text:?}, box.dispatchEvent(new Event('input'))))(document.getElementById('query'))"
        ));
        browser.wait_until(&format!("page.view.query === {text:?}"));
        let texts = browser.eval("[...page.view.rows].map(id => page.words.whole(id))");
        (browser.text("document.getElementById('found').textContent"), texts)
    };
    let (found, texts) = search("term: 1");
    let texts =
        Vec::from_iter(texts.as_array().expect("a list").iter().filter_map(|it| it.as_str()));
    assert!(found.ends_with(" events"), "{found}");
    assert!(texts.iter().any(|it| it.lines().any(|line| line == "term: 1")), "a change of state");
    assert!(texts.iter().any(|it| it.contains("RequestVote(term 1,")), "a message");
    assert!(texts.iter().all(|it| !it.contains("RequestVote(term 12,")));
    assert_eq!(search("term: 999 (").0, "No event matches.");
    assert_eq!(search("").0, "");
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_table_on_a_phone_breaks_no_word() {
    let page = failing_table();
    let mut browser = Browser::start();
    browser.size(390, 844, true);
    browser.go(&page.file);
    let broken = "(() => { const texts = document.createTreeWalker(document.querySelector('.fault-table'), NodeFilter.SHOW_TEXT), broken = []; \
        while (texts.nextNode()) for (const word of texts.currentNode.data.matchAll(/\\S+/g)) { const range = new Range(); \
        range.setStart(texts.currentNode, word.index); range.setEnd(texts.currentNode, word.index + word[0].length); \
        if (range.getClientRects().length > 1) broken.push(word[0]); } return broken; })()";
    assert_eq!(browser.eval(broken), json!([]));
    assert!(
        browser
            .number("document.querySelector('.fault-table tr:last-child > :last-child').getBoundingClientRect().right")
            <= 390.0
    );
}
