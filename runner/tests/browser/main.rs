//! Tests the HTML views in a real browser. `cargo test` skips these tests. `.ci/run` installs Chromium if possible, and
//! runs them with `cargo test --test browser -- --ignored`. If `FIREFOX` names a program, the tests use that instead, which
//! those of links and saving support.

mod cluster;
mod driver;
mod figures;
mod links;
mod overview;
mod pictures;
mod play;
mod report;
mod saving;
mod shapes;
mod site;

use std::path::{Path, PathBuf};
use std::process::Command;

use driver::Browser;

/// A generated HTML file in a temporary folder.
struct HtmlPage {
    file: PathBuf,
    _folder: tempfile::TempDir,
}

impl HtmlPage {
    fn of(arguments: &[&str]) -> Self {
        Self::by("replay", arguments)
    }

    /// Generates the HTML report of `sim run` with these arguments.
    fn of_sweep(arguments: &[&str]) -> Self {
        Self::by("run", arguments)
    }

    /// Generates the timeline of a three-node Raft cluster that is unavailable while two faults overlap.
    fn partition() -> Self {
        Self::of(&["partition", "--seed", "0"])
    }

    /// Runs a `sim` command and returns the HTML file that it writes.
    fn by(command: &str, arguments: &[&str]) -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let file = folder.path().join("page.html");
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let (html, results) = (file.display(), folder.path().display());
        let output = match command {
            "run" => vec![format!("--format=html={html}"), format!("--out={results}")],
            _ => vec![format!("--html={html}")],
        };
        let mut sim = Command::new(env!("CARGO_BIN_EXE_sim"));
        // The commands in a screenshot should be those of an installed `sim`.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::arg0(&mut sim, "sim");
        let sim = sim
            .env_remove("CARGO")
            .arg(command)
            .args(arguments)
            .args(output)
            .current_dir(root)
            .output()
            .expect("sim runs");
        assert!(file.exists(), "{}", String::from_utf8_lossy(&sim.stderr));
        Self { file, _folder: folder }
    }

    /// Generates the `sim explain` page for a run in which each half of a four-node cluster elects a leader.
    fn explained() -> Self {
        let flaw = ["--set", "config.flaw=half_counts_as_majority", "--seed", "0"];
        let scenario = ["scenarios/raft/even_cluster.yaml", "--no-shrink"];
        Self::by("explain", &[&scenario[..], &flaw, &ONE_AT_A_TIME].concat())
    }

    /// Generates the timeline page for a short run (about thirty events) that ends in a stale read.
    fn stale_read() -> Self {
        Self::of(&["scenarios/raft/flaws/no_read_index.yaml", "--seed", "0"])
    }
}

/// Opens the timeline of a failing run, and follows the overview's link to the sequence diagram.
fn at_violation(page: &HtmlPage) -> Browser {
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.key("1");
    browser.click_on(".lead > p .link");
    browser.settle();
    browser
}

/// Returns the position in the browser window at which an event is drawn. `event` is a JavaScript expression that gives
/// the event's index.
fn position_of(browser: &mut Browser, event: &str) -> (f64, f64) {
    let at = browser.eval(&format!(
        "(() => {{ const box = page.canvas.getBoundingClientRect(), id = {event}; \
         return [box.x + page.painter.x.get(page.run.place[id]), box.y + page.view.y(id) - page.view.top]; }})()"
    ));
    (
        at[0].as_f64().expect("a coordinate is a number"),
        at[1].as_f64().expect("a coordinate is a number"),
    )
}

/// Returns the index of the first visible event for which the JavaScript expression `is` is true. The expression can
/// refer to the event's index as `id`.
fn first(browser: &mut Browser, is: &str) -> String {
    let found = browser.number(&format!(
        "[...page.run.what].findIndex((what, id) => page.view.isShown[id] && ({is}))"
    ));
    assert!(found >= 0.0, "no event satisfies {is}");
    found.to_string()
}

/// Arguments that make each client wait for a reply before sending its next request. Otherwise, the simulator adds
/// clients to keep up the request rate.
const ONE_AT_A_TIME: [&str; 2] = ["--set", "clients.queue=true"];

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_overview_leads_to_the_violation_without_errors() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    assert_eq!(browser.text("document.querySelector('.badge').textContent"), "violated");
    assert_eq!(browser.text("document.querySelector('.property').textContent"), "linearizable");
    let text = browser.text("page.painter.caption(page.view.selected)");
    assert_eq!(text, "c2#1 = absent");
    let (_, y) = position_of(&mut browser, "page.view.selected");
    assert!((60.0..800.0).contains(&y), "{y}");
    assert!(
        browser
            .text("document.getElementById('body').textContent")
            .contains("2 operations conflict")
    );
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn arrow_keys_step_through_the_run_and_along_a_lane() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    let chosen = browser.number("page.view.selected");
    browser.key("ArrowUp");
    assert_eq!(browser.number("page.view.selected"), chosen - 1.0);
    assert_eq!(browser.text("document.querySelector('#body h2 .who').textContent"), "C");
    assert!(
        browser
            .text("document.querySelector('#body .card').textContent")
            .contains("request from c2")
    );
    browser.key("ArrowLeft");
    assert!(browser.number("page.view.selected") < chosen - 2.0);
    assert_eq!(browser.text("document.querySelector('#body h2 .who').textContent"), "C");
    browser.key("ArrowRight");
    browser.key("ArrowDown");
    assert_eq!(browser.number("page.view.selected"), chosen);
    browser.key("Escape");
    assert_eq!(browser.number("page.view.selected"), -1.0);
    browser.key("v");
    assert_eq!(browser.number("page.view.selected"), chosen);
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn kinds_nodes_and_requests_are_filtered() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    let all = browser.number("page.view.rows.length");
    let of_kind = "[...page.view.rows].filter(id => page.run.received(id) >= 0 \
                   && page.run.kindOf(page.run.received(id)) === 'AppendEntries').length";
    let appended = browser.number(of_kind);
    assert!(appended > 0.0);
    browser.click_on("#filter summary");
    browser.click_on(".chip:nth-child(3)");
    assert!(browser.is("page.view.hiddenKinds.has('AppendEntries')"));
    assert_eq!(browser.number("page.view.rows.length"), all - appended);
    browser.click_on(".chip:nth-child(3)");
    assert_eq!(browser.number("page.view.rows.length"), all);
    browser.click_on("#filter summary");
    browser.click_on(".lane");
    let of_a = "[...page.view.rows].filter(id => page.run.place[id] === 0).length";
    assert_eq!(browser.number(of_a), 0.0);
    assert!(browser.number("page.view.rows.length") < all);
    browser.eval("document.querySelectorAll('#kinds .chip').forEach(it => it.textContent === 'A' && it.click())");
    assert_eq!(browser.number("page.view.rows.length"), all);
    browser.key("/");
    for letter in ["c", "2", "#", "1"] {
        browser.key(letter);
    }
    browser.eval("new Promise(done => setTimeout(done, 250))");
    let found = browser.number("page.view.rows.length");
    assert!(found > 1.0 && found < all / 2.0, "{found} of {all}");
    let about = "[...page.view.rows].every(id => page.run.what[id] === VIOLATION \
                 || page.words.whole(id).includes('c2#1'))";
    assert!(browser.is(about));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn hovering_shows_the_message_and_the_state() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    assert!(browser.is("page.tip.hidden"));
    let append = first(
        &mut browser,
        "page.run.received(id) >= 0 && page.run.changed[id].length > 0 \
                        && page.run.kindOf(page.run.received(id)) === 'AppendEntries'",
    );
    browser.eval(&format!("page.view.center({append})"));
    let (x, y) = position_of(&mut browser, &append);
    browser.point(x, y);
    assert!(!browser.is("page.tip.hidden"));
    let tip = browser.text("page.tip.textContent");
    assert!(tip.contains("AppendEntries from C") && tip.contains("term 1"), "{tip}");
    assert!(browser.is("page.tip.querySelector('.was') !== null"), "{tip}");
    let middle = format!(
        "(() => {{ const arrow = page.painter.drawn.find(it => it.message === page.run.received({append})); \
         const box = page.canvas.getBoundingClientRect(); \
         return [box.x + (arrow.x1 * 0.4 + arrow.x2 * 0.6), box.y + (arrow.y1 * 0.4 + arrow.y2 * 0.6) - page.view.top]; }})()"
    );
    let at = browser.eval(&middle);
    browser.point(
        at[0].as_f64().expect("a coordinate is a number"),
        at[1].as_f64().expect("a coordinate is a number"),
    );
    let tip = browser.text("page.tip.textContent");
    assert!(tip.contains("arrived after 1ms"), "{tip}");
    browser.point(2.0, 2.0);
    assert!(browser.is("page.tip.hidden"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_click_highlights_the_causal_past_and_future() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    let vote = first(
        &mut browser,
        "page.run.received(id) >= 0 && page.run.kindOf(page.run.received(id)) === 'Vote'",
    );
    browser.eval(&format!("page.view.center({vote})"));
    let (x, y) = position_of(&mut browser, &vote);
    browser.click(x, y);
    assert_eq!(browser.number("page.view.selected").to_string(), vote);
    // Compute the causal past and future independently, by walking the event graph.
    let walked = "(() => { const run = page.run, of = page.view.selected; \
        const causes = id => [run.cause[id], run.before[id]].filter(it => it >= 0); \
        const past = new Set(); const walk = id => causes(id).forEach(it => { if (!past.has(it)) { past.add(it); walk(it); } }); walk(of); \
        const depends = id => id === of || (id > of && causes(id).some(depends)); \
        return [...run.what].every((_, id) => page.view.cone[id] === (id === of ? 3 : past.has(id) ? 1 : depends(id) ? 2 : 0)); })()";
    assert!(browser.is(walked));
    let lit = browser.number("[...page.view.cone].filter(Boolean).length");
    assert!(lit > 4.0 && lit < browser.number("page.run.count"));
    browser.key("o");
    let shown =
        browser.number("[...page.view.rows].filter(id => page.run.what[id] !== VIOLATION).length");
    assert_eq!(
        shown,
        browser.number(
            "[...page.view.cone].filter((it, id) => it && page.run.what[id] !== VIOLATION).length"
        )
    );
    browser.key("o");
    browser.key("c");
    assert!(browser.is("page.view.cone === null"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn it_zooms_where_the_pointer_is_and_scrolls() {
    let page = HtmlPage::of(&["scenarios/raft/stale_leader_reads.yaml", "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.key("3");
    let under = "page.view.rowAt(page.view.top + 300 - page.canvas.getBoundingClientRect().y)";
    let (row, scale) = (browser.number(under), browser.number("page.view.perRow"));
    browser.wheel(400.0, 300.0, -100.0, true);
    assert!(browser.number("page.view.perRow") > scale * 1.3);
    assert_eq!(browser.number(under), row);
    browser.key("-");
    let top = browser.number("page.view.top");
    browser.wheel(400.0, 300.0, 240.0, false);
    assert_eq!(browser.number("page.view.top"), top + 240.0);
    browser.key("0");
    assert!(browser.number("page.view.whole") < browser.number("page.view.height"));
    browser.key("t");
    assert!(browser.is("page.view.toScale"));
    // When drawn to scale, the vertical position is proportional to the time.
    assert!(browser.is("Math.abs(page.view.yOfTime(2e9) - 2 * page.view.yOfTime(1e9)) < 1e-6"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn the_history_marks_conflicting_operations() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    browser.click_on("#tab-history");
    let blamed = browser
        .eval("[...document.querySelectorAll('.blamed')].map(it => it.cells[0].textContent)");
    assert_eq!(blamed, serde_json::json!(["c1#1", "c2#1"]));
    browser.click_on(".blamed .link");
    assert_eq!(browser.text("page.words.event(page.view.selected)"), "c1#1 put z 1");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn an_explanation_links_to_events_of_the_run() {
    let page = HtmlPage::explained();
    let mut browser = Browser::open(&page.file, 1280, 800);
    let told = browser.text("document.getElementById('body').textContent");
    for part in [
        "Causal history of B",
        "Causal history of D",
        "The decisive step",
        "A change that prevents it",
    ] {
        assert!(told.contains(part), "{part}: {told}");
    }
    // The page draws the probability of failure as a red strip next to the time axis. Count the strip's red pixels
    // before and after the step that makes the failure likely.
    let red = "(() => { \
        page.view.center(page.run.lostBetween()[1]); page.drawNow(); \
        const [from, until] = page.run.lostBetween().map(id => Math.round(page.view.y(id) - page.view.top)); \
        const width = page.view.strip - 14; \
        const { data } = page.painter.context.getImageData(GUTTER, from, width, until - from + 1); \
        const red = (row) => [...Array(width).keys()].map(x => 4 * (row * width + x)).filter(at => data[at] > data[at + 1] + 35); \
        return [red(0).length, red(until - from).length]; })()";
    let red = browser.eval(red);
    let (before, after) = (
        red[0].as_u64().expect("the value is a number"),
        red[1].as_u64().expect("the value is a number"),
    );
    assert!(after > before + 10, "{red}");
    assert!(browser.is("page.run.texts.includes('@number term')"), "it has the highlights too");
    browser.click_on(".shares .lost .link");
    assert!(browser.is("page.view.selected === page.run.lostBetween()[1]"));
    browser.click_on("#tab-why");
    browser.click_on(".parting .link");
    assert!(browser.is("page.view.selected === page.run.explanation.sibling.parting.here.event"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_forged_message_is_marked_and_shows_the_original() {
    let page = HtmlPage::of(&["scenarios/bracha/flaws/echo_by_majority.yaml", "--seed", "0"]);
    let mut browser = at_violation(&page);
    let lies =
        "[...page.run.message.lies.keys()].map(it => page.words.place(page.run.message.to[it]))";
    assert_eq!(browser.eval(lies), serde_json::json!(["C", "C"]), "D lies to C alone");
    let heard = first(&mut browser, "page.run.message.lies.has(page.run.received(id))");
    let caption = browser.text(&format!("page.painter.caption({heard})"));
    assert_eq!(caption, "Initial(D/1: 0)  ⚑ forged, instead of Initial(D/1: 1)");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn dark_mode_is_supported() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    let light = "getComputedStyle(document.body).backgroundColor.match(/\\d+/g).slice(0, 3).reduce((sum, it) => sum + +it, 0)";
    assert!(browser.number(light) > 600.0);
    browser.prefers("dark");
    assert!(browser.number(light) < 150.0);
    assert!(browser.is("page.painter.isDark"));
    // In dark mode, the canvas must draw its text in a light colour.
    assert!(browser.is("page.painter.colour.ink.toLowerCase() > '#c'"));
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn on_a_phone_nothing_overflows_and_a_tap_selects() {
    for page in [
        HtmlPage::stale_read(),
        HtmlPage::explained(),
        // Use only as many clients as will fit on a phone screen, since each client gets its own column in the diagram.
        HtmlPage::of(&[
            "scenarios/raft/seven_nodes_lossy.yaml",
            "--seed",
            "1",
            ONE_AT_A_TIME[0],
            ONE_AT_A_TIME[1],
        ]),
    ] {
        let mut browser = Browser::start();
        browser.size(390, 844, true);
        browser.go(&page.file);
        let out = "[...document.querySelectorAll('body *')].filter(it => it.getBoundingClientRect().right > 391 \
                   && !it.closest('#kinds, .lane, #body, #logs, #flying, .scrolls')).map(it => it.outerHTML.slice(0, 80))";
        for view in ["overview", "cluster", "sequence"] {
            browser.click_on(&format!("#show-{view}"));
            assert_eq!(browser.number("document.documentElement.scrollWidth"), 390.0, "{view}");
            assert_eq!(browser.eval(out), serde_json::json!([]), "{view}");
        }
        let cut = "[...document.querySelectorAll('.lane')].filter(it => it.scrollWidth > it.clientWidth).length";
        assert_eq!(browser.number(cut), 0.0, "no name is truncated");
        let some = first(&mut browser, "page.run.place[id] >= 0 && id > page.run.opens - 6");
        browser.eval(&format!("page.view.center({some}); page.redraw()"));
        browser.settle();
        let (x, y) = position_of(&mut browser, &some);
        browser.tap(x, y);
        assert_eq!(browser.number("page.view.selected").to_string(), some);
        assert_eq!(browser.errors(), [""; 0]);
    }
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_hundred_thousand_events_are_not_too_many() {
    let page = HtmlPage::of(&[
        "scenarios/raft/lossy.yaml",
        "--for",
        "150s",
        "--seed",
        "1",
        ONE_AT_A_TIME[0],
        ONE_AT_A_TIME[1],
    ]);
    let size = page.file.metadata().expect("the file exists").len();
    let mut browser = Browser::start();
    browser.size(1280, 800, false);
    browser.go(&page.file);
    let count = browser.number("page.run.count");
    assert!(count > 100_000.0, "{count}");
    let timed = |what: &str| {
        format!(
            "(() => {{ const before = performance.now(); {what}; return performance.now() - before; }})()"
        )
    };
    assert_eq!(browser.view(), "Overview");
    browser.key("2");
    browser.key("End");
    browser.key("3");
    let near = browser.number(&timed("page.drawNow()"));
    let step = browser.number(&timed("page.step(1, false); page.drawNow()"));
    let filter = browser
        .number(&timed("page.toggle(page.view.hiddenKinds, 'AppendEntries'); page.drawNow()"));
    let far = browser.number(&timed("page.view.fit(); page.drawNow()"));
    assert!(size < 12_000_000, "{size}");
    // Each time limit is ten times the duration that was measured on a busy two-core machine.
    let took = format!("ms: window {near}, step {step}, filter {filter}, all {far}");
    assert!(near < 200.0 && step < 1_000.0, "{took}");
    assert!(filter < 2_000.0 && far < 2_000.0, "{took}");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn a_printout_has_the_diagram_and_the_text() {
    let page = HtmlPage::stale_read();
    let mut browser = at_violation(&page);
    browser.eval("addEventListener('beforeprint', () => { window.seen = { \
        width: document.querySelector('#print img').width, text: document.getElementById('print').textContent }; })");
    let top = browser.number("page.view.top");
    let document = browser.print();
    browser.settle();
    assert_eq!(browser.number("page.view.top"), top, "the window is where it was");
    // The document is base64-encoded, so 27,000 characters are about 20 kB of data.
    assert!(document.len() > 27_000, "{}", document.len());
    assert!(browser.text("window.seen.text").contains("2 operations conflict"));
    assert_eq!(browser.text("document.getElementById('print').textContent"), "");
    assert_eq!(browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn markup_in_a_scenario_is_escaped() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let scenario = folder.path().join("x.yaml");
    let attack = "about: '</script><script>alert(1)</script><img src=x onerror=alert(2)>'\n\
        protocol: raft\nnodes: [\"A\", \"B\", \"C\"]\nnetwork: { latency: 1ms }\nrun: { for: 1s, seeds: 0..1 }\n\
        expect: { always: [one_leader_per_term] }\n";
    std::fs::write(&scenario, attack).expect("the file is accessible");
    let page = HtmlPage::of(&[scenario.to_str().expect("a name"), "--seed", "0"]);
    let mut browser = Browser::open(&page.file, 1280, 800);
    browser.key("2");
    browser.key("3");
    browser.click_on("#tab-why");
    for about in ["#overview .about", "#body .about"] {
        assert!(browser.texts(about).to_string().contains("onerror=alert(2)"), "{about}");
    }
    assert_eq!(browser.number("document.images.length"), 0.0);
    assert_eq!(browser.errors(), [""; 0]);
}
