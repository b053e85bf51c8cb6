//! Tests the shapes that protocols highlight: the tree of blocks, the table of keys, plotted numbers and the ring.

use std::fs;

use serde_json::json;

use super::HtmlPage;
use super::driver::Browser;

const DOUBLE_SPEND: [&str; 3] = ["double-spend", "--seed", "757"];
const CAP: [&str; 3] = ["dynamo/cap", "--seed", "0"];
const DUEL: [&str; 3] = ["paxos/duelling_proposers", "--seed", "0"];
const RING: [&str; 3] = ["consistent_hashing/three_servers", "--seed", "0"];

#[track_caller]
fn assert_shows(browser: &mut Browser, selector: &str, part: &str) {
    let texts = browser.texts(selector).to_string();
    assert!(texts.contains(part), "{selector} lacks {part}: {texts}");
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_tree_shows_a_secret_chain_and_the_payment_that_it_reverses() {
    let page = HtmlPage::of(&DOUBLE_SPEND);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_shows(&mut browser, "#tree .branch", "3 blocks built in secret by POOL, published at");
    assert_shows(&mut browser, "#tree .conflict", "coin 1000 to POOL");
    assert_shows(&mut browser, "#tree .action", "EXCHANGE shipped the goods");
    assert_shows(&mut browser, "#tree .reversal", "coin 1000 to EXCHANGE");

    browser.eval("page.open('cluster', page.run.until - 10e9)");
    assert_shows(&mut browser, "#shapes .branch", "by POOL, not adopted by any node");
    assert_eq!(browser.texts("#shapes .tip"), json!(["▲ tip of POOL, EXCHANGE, A, B"]));
    assert_eq!(browser.texts("#shapes .reversal"), json!([]));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_long_fork_is_folded_and_shows_the_rejected_block() {
    let page = HtmlPage::of(&["nakamoto/march_2013_fork", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_shows(&mut browser, "#tree .note", "SEVEN, OLD rejected this block");
    assert_shows(&mut browser, "#tree .fold", "more");
    assert_shows(&mut browser, "#tree .reversal", "coin 211 to MERCHANT");
    assert_eq!(browser.texts(".withheld, .by-attacker"), json!([]));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_key_is_marked_only_while_the_nodes_disagree() {
    let page = HtmlPage::of(&CAP);
    let mut browser = Browser::open(&page.file, 1280, 800);
    // The nodes have different values for x, and each of the other keys is missing on one side.
    let differing = json!(["≠ x", "≠ k13", "≠ k14", "≠ k15"]);
    assert_eq!(browser.texts("#snapshot .differs th"), differing);
    assert_eq!(browser.texts("#overview .bad"), json!([]), "nothing was violated");
    browser.eval("page.open('cluster', 13e9)");
    assert_shows(&mut browser, "#shapes .key-table th", "x");
    assert_eq!(browser.texts("#shapes .differs"), json!([]));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_number_has_a_line_for_each_node_and_is_also_a_field() {
    let page = HtmlPage::of(&DUEL);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_eq!(browser.texts(".number h3"), json!(["Own ballot"]));
    assert!(browser.is(
        "(() => { const canvas = document.querySelector('.number + .chart canvas'); \
         const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height); \
         const isNear = (hue, at) => [0, 1, 2].every(i => Math.abs(data[at + i] - parseInt(hue.substr(1 + 2 * i, 2), 16)) < 16); \
         return page.run.nodes.every(place => data.some((_, at) => at % 4 === 0 && isNear(NODE_HUES[place], at))); })()"
    ));
    browser.key("2");
    assert_shows(&mut browser, ".node-card dt", "own ballot");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_ring_shows_what_a_new_owner_takes_over() {
    let page = HtmlPage::of(&RING);
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.eval("page.open('cluster', 75e6)");
    assert_shows(&mut browser, "#shapes h3", "server4 joined the ring");
    // With consistent hashing, the only arcs that move are those of the new owner.
    let moved = browser.text("document.querySelector('#shapes .ring .figure').textContent");
    assert_eq!(browser.texts("#shapes .ring tr:last-child td"), json!(["0%", moved]));
    browser.eval("page.open('cluster', 95e6)");
    assert_shows(&mut browser, "#shapes h3", "server3 left the ring");
    assert_eq!(browser.errors(), [""; 0]);
}

/// Users' protocols can print anything, unlike the built-in ones, so the markup is put into the page's data.
#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn markup_in_names_and_keys_is_displayed_as_text() {
    let markup = "</script><img src=x onerror=alert(1)>";
    let mut browser = Browser::start();
    browser.size(1280, 800, false);
    for (arguments, word, selector) in [
        (DOUBLE_SPEND, "POOL", "#tree .block"),
        (DOUBLE_SPEND, "coin 1000", "#tree .transaction"),
        (CAP, "@key x", "#snapshot .differs th"),
        (CAP, r#""name":"A"#, "#snapshot .key-table th"),
        (DUEL, "@number own ballot", ".number h3"),
        (RING, "server4", "#snapshot .ring th"),
    ] {
        let page = HtmlPage::of(&arguments);
        let html = fs::read_to_string(&page.file).expect("the page exists");
        let extended = format!("{word}{}", markup.replace('<', "\\u003c"));
        fs::write(&page.file, html.replace(word, &extended)).expect("the page is writable");
        browser.go(&page.file);
        assert_shows(&mut browser, selector, markup);
        browser.key("2");
        browser.key("End");
        assert_eq!(browser.number("document.images.length"), 0.0, "{word}");
        assert_eq!(browser.errors(), [""; 0], "{word}");
    }
}
