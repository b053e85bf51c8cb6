//! Tests the timeline's overview, which shows the faults, outages and node roles of a whole run.

use serde_json::json;

use super::HtmlPage;
use super::driver::Browser;

/// Returns the window coordinates of the point that represents `seconds` on the overview's time axis.
fn position_of(browser: &mut Browser, seconds: f64) -> (f64, f64) {
    let at = browser.eval(&format!(
        "(() => {{ const box = document.querySelector('.overlay').getBoundingClientRect(); \
         return [box.x + box.width * {seconds}e9 / page.run.until, box.y + 150]; }})()"
    ));
    (at[0].as_f64().expect("the value is a number"), at[1].as_f64().expect("the value is a number"))
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_overview_explains_outages_and_links_to_them() {
    let page = HtmlPage::partition();
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_eq!(browser.view(), "Overview");
    let outages = browser.text("document.querySelector('.outages').innerText");
    for part in ["No request succeeded for 3.", ", from 5", " to 8."] {
        assert!(outages.contains(part), "{part}: {outages}");
    }
    assert!(outages.contains("It began with crash B, during partition A,B | C."), "{outages}");
    // A write to the partitioned node C waits from 3.5s to 4.5s. This must not count as an outage, because the other
    // nodes keep answering requests.
    assert!(
        !browser.is(
            "page.views.overview.service.outages.some(it => it.start > 3e9 && it.start < 4.9e9)"
        )
    );
    assert_eq!(browser.texts(".band"), json!(["partition A,B | C"]));
    assert_eq!(browser.texts(".track-name"), json!(["A", "B", "C"]));
    assert!(browser.is("document.querySelector('.roles .down').title === 'B: down from 5s to 8s'"));
    assert_eq!(browser.number("document.querySelectorAll('#tracks canvas').length"), 4.0);
    // The charts and the per-node bars must line up horizontally, because they share a time axis.
    assert!(browser.is(
        "[...document.querySelectorAll('.u-over, .track')].map(it => it.getBoundingClientRect()) \
         .every((it, _, [first]) => Math.abs(it.left - first.left) < 1 && Math.abs(it.right - first.right) < 1)"
    ));

    let (x, y) = position_of(&mut browser, 12.0);
    browser.click(x, y);
    assert_eq!(browser.view(), "Sequence diagram");
    let middle = "page.run.time[page.view.nearest(page.view.top + page.view.height / 2)] / 1e9";
    assert!((11.9..12.1).contains(&browser.number(middle)), "{}", browser.number(middle));
    let clients = browser.number("page.run.places.length") - 3.0;
    assert_eq!(browser.texts(".lane"), json!(["A", "B", "C", format!("{clients} clients")]));
    let lanes = "new Set(page.painter.x.values()).size";
    assert_eq!(browser.number(lanes), 4.0);
    browser.click_on(".lane.client");
    assert_eq!(browser.number(lanes), 3.0 + clients);

    browser.key("1");
    let (from, to) = (position_of(&mut browser, 4.0), position_of(&mut browser, 6.0));
    browser.drag(from, to);
    let shown = "[0, page.view.height].map(y => Math.round(page.run.time[page.view.nearest(page.view.top + y)] / 1e9))";
    assert_eq!(browser.eval(shown), json!([4, 6]));

    browser.key("1");
    for key in ["Home", "ArrowRight", "ArrowRight", "Enter"] {
        browser.key(key);
    }
    assert_eq!(browser.view(), "Sequence diagram");
    assert!(browser.is("page.now === 2 * Math.round(page.run.until / 100)"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn an_idle_cluster_has_no_outage_and_quiet_nodes_share_a_bar() {
    // This scenario runs for twelve seconds, but its clients stop sending requests after five.
    let page = HtmlPage::of(&["gossip/rumours", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_eq!(browser.texts(".outages"), json!(["Requests kept succeeding."]));
    assert_eq!(browser.texts(".track-name"), json!(["J", "+99"]));
    // The ending writes new values, which have no time to spread.
    browser.eval("page.open('cluster', page.run.loadEnd - 1)");
    assert_eq!(browser.number("document.querySelectorAll('#network .node').length"), 100.0);
    assert_eq!(browser.texts(".groups th"), json!(["100 nodes"]), "all have converged");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_rest_is_only_part_of_an_outage_that_surrounds_it() {
    let seconds = |from: &str, until: &str| {
        let faults = format!(
            "--set=faults=[{{ crash: 'A,B,C', at: {from}, until: 11s }}, {{ crash: 'A,B,C', at: 19s, until: {until} }}]"
        );
        let load = "--set=clients={ count: 1, think: 10ms, timeout: 100ms, until: 29s }";
        let run = "--set=run={ for: 30s, seeds: 1, rests: [{ from: 10s, until: 20s }] }";
        let (script, expect) = ("--set=script=[]", "--set=expect={ always: all }");
        let page = HtmlPage::of(&["partition", "--seed=0", &faults, load, run, script, expect]);
        let mut browser = Browser::open(&page.file, 1280, 800);
        browser.eval("Math.floor(lengthOf(page.views.overview.service.outages[0]) / 1e9)")
    };
    assert_eq!(seconds("9500ms", "20100ms"), json!(0));
    assert_eq!(seconds("5900ms", "24s"), json!(18));
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn every_fault_of_a_swarm_run_is_in_a_track_and_no_labels_collide() {
    let page = HtmlPage::of(&["raft/swarm", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert!(browser.number("page.views.overview.service.faults.length") >= 80.0);
    assert!(browser.is(
        "page.views.overview.service.faults.every(({ kind, text }) => ['down', 'pause'].includes(kind) \
         || [...document.querySelectorAll('.band')].some(band => band.title.includes(text)))"
    ));
    assert!(browser.is(
        "[...document.querySelectorAll('.band:not(:empty, :last-child)')].every(band => { \
         const label = new Range(); label.selectNodeContents(band); \
         return label.getBoundingClientRect().right <= band.nextSibling.getBoundingClientRect().left; })"
    ));
    let bottom =
        "[...document.querySelectorAll('.node-track')].pop().getBoundingClientRect().bottom";
    assert!(browser.number(bottom) < 800.0, "all tracks are on the first screen");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_short_script_opens_in_the_sequence_diagram_with_a_lane_for_each_client() {
    let nodes = ["A", "B", "C", "D"];
    let script = nodes.map(|node| format!("{{ at: 10ms, through: {node}, do: work }}")).join(", ");
    let changes = ["--set=nodes=4".to_owned(), format!("--set=script=[{script}]")];
    let page = HtmlPage::of(&["clocks/cause_and_effect", "--seed=0", &changes[0], &changes[1]]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.settle();
    assert_eq!(browser.view(), "Sequence diagram");
    assert_eq!(browser.texts(".lane.client"), json!(["c1", "c2", "c3", "c4"]));
    let clocks = browser.text("page.words.changedFields(page.run.ofPlace[0][1])");
    assert!(clocks.contains("Lamport clock 1 · vector clock [1, 0, 0, 0]"), "{clocks}");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_scripted_run_leads_with_its_violation_and_does_not_mention_outages() {
    let page = HtmlPage::of(&["double-spend", "--seed", "757"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert_eq!(browser.view(), "Overview");
    assert!(browser.is("document.querySelector('.lead h2').innerText.startsWith('shipped_goods_stay_paid was violated')"));
    assert!(browser.is("!document.getElementById('overview').innerText.includes('outage')"));
    assert_eq!(browser.texts(".point b"), json!(["payment_reversed"]));
    assert_eq!(browser.texts(".moment"), json!(["violation"]));
    assert!(browser.is("document.querySelector('.roles .attacks').title.startsWith('POOL')"));
    assert!(browser.is("/^0(\\d+min){3,}$/.test(document.querySelector('.ruler').textContent)"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn byzantine_nodes_are_named_and_coloured() {
    let page = HtmlPage::of(&["pbft/too_many_byzantine", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.key("1");
    assert_eq!(browser.texts(".roles:has(.attacks) .track-name"), json!(["A", "D"]));
    assert!(
        browser.is(
            "document.querySelector('.forgeries').innerText.startsWith('Byzantine A, D forged')"
        )
    );
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_idle_part_of_a_run_is_shown_on_request() {
    let page = HtmlPage::of(&["paxos/duelling_proposers", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    assert!(browser.is("page.views.overview.times[1] < 2e9"));
    browser.click_on(".range .link");
    assert!(browser.is("page.views.overview.times[1] >= 4e9"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_pause_between_the_load_and_the_ending_is_not_an_outage() {
    // The clients stop at 4s, and the ending begins at 8s. The only outage is the first view change.
    let page = HtmlPage::of(&["pbft/equivocating_primary", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    let are_early = browser.eval("page.views.overview.service.outages.map(it => it.end < 1e9)");
    assert_eq!(are_early, json!([true]));
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_scenario_chooses_the_headline_and_the_moment() {
    let mut browser = Browser::start();
    browser.size(1280, 800, false);
    for (scenario, expected) in [
        (
            "two_phase_commit/coordinator_restarts",
            &[
                (".lead h2", "The coordinator crashes after B and C have voted yes"),
                ("#snapshot > h3", "at 2.21s, on reaching blocked_in_doubt"),
            ][..],
        ),
        (
            "causal_store/merkle_tree",
            &[("#snapshot > h3", "at 4s, at the end of the longest fault")],
        ),
        (
            "lock_service/three_way_deadlock",
            &[
                ("#snapshot > h3", "on reaching deadlock"),
                (".labelled span", "c3 via C: acquire x → deadlock"),
            ],
        ),
        ("paxos/duelling_proposers", &[(".phases .lane-name", "chosen")]),
        (
            "circuit_breaker/failure_threshold",
            &[
                (".phases .segment", r#"["closed","open","","closed"]"#),
                (".outages", "No request succeeded for 60.9s"),
            ],
        ),
    ] {
        let page = HtmlPage::of(&[scenario, "--seed", "0"]);
        browser.go(&page.file);
        for (selector, part) in expected {
            let texts = browser.texts(selector).to_string();
            assert!(texts.contains(part), "{scenario}: {selector} lacks {part}: {texts}");
        }
        assert_eq!(browser.errors(), [""; 0], "{scenario}");
    }
}
