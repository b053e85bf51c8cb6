//! Generates the screenshots for the manual, which are stored in `.github/pages`. Run `.ci/run pictures` to update
//! them.

use std::fs;
use std::path::Path;

use super::HtmlPage;
use super::driver::Browser;

/// Describes how to take one screenshot.
struct ScreenshotSpec {
    name: &'static str,
    /// The arguments to pass to `sim` to generate the page.
    page: &'static [&'static str],
    /// The height of the window.
    height: u32,
    /// JavaScript that navigates to the part of the page to capture.
    then: &'static str,
    /// The verdict that the page must show.
    verdict: &'static str,
}

const SEQUENCE: &str = "page.views.show('sequence')";

const SCREENSHOTS: [ScreenshotSpec; 10] = [
    ScreenshotSpec {
        name: "overview",
        page: &["replay", "partition", "--seed", "0"],
        height: 816,
        then: "",
        verdict: "passed",
    },
    ScreenshotSpec {
        name: "cluster",
        page: &["replay", "partition", "--seed", "4"],
        height: 570,
        then: "page.open('cluster', 3520e6)",
        verdict: "passed",
    },
    ScreenshotSpec {
        name: "report",
        page: &["run", "partition", "--seeds", "50"],
        height: 842,
        then: "",
        verdict: "passed",
    },
    ScreenshotSpec {
        name: "failed_report",
        page: &[
            "run",
            "raft/stale_leader_reads",
            "--set",
            "config.flaw=no_read_index",
            "--seeds",
            "5",
        ],
        height: 810,
        then: "",
        verdict: "failed",
    },
    ScreenshotSpec {
        name: "stale_read",
        page: &["replay", "scenarios/raft/flaws/no_read_index.yaml", "--seed", "0"],
        height: 700,
        then: SEQUENCE,
        verdict: "violated",
    },
    ScreenshotSpec {
        name: "figure_8",
        page: &["replay", "scenarios/raft/flaws/commits_old_terms.yaml", "--seed", "0"],
        height: 1_000,
        then: SEQUENCE,
        verdict: "violated",
    },
    ScreenshotSpec {
        name: "two_liars",
        page: &["replay", "scenarios/bracha/two_byzantine_nodes.yaml", "--seed", "0"],
        height: 800,
        then: SEQUENCE,
        verdict: "violated",
    },
    ScreenshotSpec {
        name: "equivocation",
        page: &["replay", "scenarios/pbft/too_many_byzantine.yaml", "--seed", "0"],
        height: 940,
        then: SEQUENCE,
        verdict: "violated",
    },
    ScreenshotSpec {
        name: "double_spend",
        page: &["replay", "scenarios/double-spend.yaml", "--seed", "757"],
        height: 880,
        then: "",
        verdict: "violated",
    },
    ScreenshotSpec {
        name: "decisive_step",
        page: &[
            "explain",
            "--no-shrink",
            "scenarios/raft/lost_vote.yaml",
            "--set",
            "config.flaw=vote_not_durable",
            "--seed",
            "0",
        ],
        height: 640,
        then: "page.switchCone(); page.toLost(); page.panel.open = 'why'; page.panel.draw(); \
               [...document.querySelectorAll('#body h3')].find(it => it.textContent === 'The decisive step') \
               .scrollIntoView()",
        verdict: "violated",
    },
];

const WIDTH: u32 = 1_280;
/// The device pixel ratio, which is high enough to keep text legible on any screen.
const PIXELS: f64 = 1.4;

#[test]
#[ignore = "needs Chromium: `.ci/run browser`"]
fn screenshots_can_be_regenerated() {
    let is_kept = std::env::var_os("BLESS").is_some();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../.github/pages");
    for ScreenshotSpec { name, page, height, then, verdict } in SCREENSHOTS {
        let page = HtmlPage::by(page[0], &page[1..]);
        let mut browser = Browser::start();
        browser.screen((WIDTH, height), PIXELS, false);
        browser.hide_scrollbars();
        browser.go(&page.file);
        browser.eval(then);
        let picture = browser.picture();
        assert_eq!(browser.text("document.querySelector('.badge').textContent"), verdict, "{name}");
        assert_eq!(browser.errors(), [""; 0], "{name}");
        assert!(picture.len() > 50_000, "{name} is nearly empty: {} bytes", picture.len());
        if is_kept {
            fs::write(folder.join(name).with_extension("png"), picture).expect("a picture");
        }
    }
}
