//! Tests the static site in a real browser. Set the `SITE` environment variable to the output folder of
//! `runner/crates/web/build`.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::thread::{self, sleep};
use std::time::Duration;

use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use tiny_http::{Header, Response, Server};

use super::driver::Browser;
use super::play::{LEADERS, body, button, choose_leader};

/// A test fixture that consists of a local web server, which serves the static site, and a browser that visits it.
struct SiteFixture {
    host: Arc<Server>,
    browser: Browser,
}

impl SiteFixture {
    #[expect(
        clippy::disallowed_methods,
        reason = "the host answers while the test waits for the browser"
    )]
    fn new() -> Self {
        let folder = PathBuf::from(std::env::var_os("SITE").expect("SITE names the folder"));
        let host = Arc::new(Server::http("127.0.0.1:0").expect("a free port"));
        let requests = Arc::clone(&host);
        thread::spawn(move || {
            for request in requests.incoming_requests() {
                let (file, kind) = match request.url() {
                    "/engine.wasm" => ("engine.wasm", "application/wasm"),
                    _ => ("index.html", "text/html"),
                };
                let file = fs::File::open(folder.join(file)).expect("the site has been built");
                let kind = Header::from_bytes("Content-Type", kind).expect("the header is ASCII");
                // Ignore errors, because the browser may have left the page.
                let _ = request.respond(Response::from_file(file).with_header(kind));
            }
        });
        let mut browser = Browser::start();
        browser.size(1280, 900, false);
        Self { host, browser }
    }

    fn visit(&mut self, query: &str) {
        self.browser.visit(&format!("http://{}/{query}", self.host.server_addr()));
    }

    /// Waits for the simulation in the browser to finish. Returns the run's fingerprint, or the error that the page
    /// shows.
    fn run(&mut self) -> Result<u64, String> {
        let is_refused = "document.getElementById('refused')?.hidden === false";
        self.browser.wait_until(&format!("typeof page === 'object' || {is_refused}"));
        if self.browser.is(is_refused) {
            return Err(self.browser.text("document.getElementById('refused').textContent"));
        }
        let fingerprint = self.browser.text("page.run.fingerprint");
        Ok(u64::from_str_radix(&fingerprint, 16).expect("a fingerprint is hexadecimal"))
    }

    fn open(&mut self, query: &str) -> Result<u64, String> {
        self.visit(query);
        self.run()
    }
}

impl Drop for SiteFixture {
    fn drop(&mut self) {
        self.host.unblock();
    }
}

/// Runs a scenario with the given seed natively, rather than in the browser, and returns the run's fingerprint.
fn native(source: &ScenarioSource, seed: u64) -> u64 {
    let scenario =
        Catalogue::standard().prepare(source).unwrap_or_else(|errors| panic!("{errors}"));
    scenario.worker().run(seed).fingerprint
}

fn built_in(name: &str) -> ScenarioSource {
    let found = sim_scenarios::FILES.iter().find(|(known, _)| *known == name);
    ScenarioSource::new(name, found.unwrap_or_else(|| panic!("there is no scenario {name}")).1)
}

#[test]
#[ignore = "needs Chromium and the built site: `.ci/run nightly site`"]
fn every_protocol_gives_the_fingerprints_of_a_sweep() {
    let catalogue = Catalogue::standard();
    let of_protocols =
        catalogue.entries().filter_map(|entry| Some(entry.metadata.flaws.first()?.scenario));
    let mut site = SiteFixture::new();
    // Also test `raft/limited_bandwidth`. That scenario limits the bandwidth, which makes its message delays depend on
    // message sizes.
    for name in of_protocols.chain(["raft/limited_bandwidth"]) {
        let here = native(&built_in(name), 1);
        assert_eq!(site.open(&format!("?scenario={name}&seed=1")), Ok(here), "{name}");
    }
    assert_eq!(site.browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium and the built site: `.ci/run nightly site`"]
fn every_link_of_the_front_page_and_its_form_open_a_run() {
    let mut site = SiteFixture::new();
    site.visit("");
    let links = site
        .browser
        .text("[...document.querySelectorAll('ul a')].map(link => link.search).join(' ')");
    site.browser.follow("form button");
    assert_eq!(site.run().err(), None);
    assert_eq!(links.split(' ').count(), 13);
    for link in links.split(' ') {
        assert_eq!(site.open(link).err(), None, "{link}");
        let is_violated = site.browser.text("page.run.verdict") == "violated";
        assert_eq!(
            is_violated,
            link.contains("flaw") || link.contains("coordinator_dies"),
            "{link}"
        );
    }
    assert_eq!(site.browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium and the built site: `.ci/run nightly site`"]
#[expect(clippy::disallowed_methods, reason = "the browser runs in real time")]
fn a_changed_run_is_a_link_and_can_be_saved() {
    let mut site = SiteFixture::new();
    let unchanged = site.open("?scenario=raft/lossy&set=run.for=5s&seed=3").expect("a run");
    let leader = choose_leader(&mut site.browser);
    let crash = button(&mut site.browser, &format!("crash {leader}"));
    site.browser.follow(crash);
    let changed = site.run().expect("a run");
    assert_ne!(changed, unchanged);
    assert!(site.browser.text(LEADERS).starts_with(&format!("{leader},")), "there is a new leader");
    let link = site.browser.text("location.search");
    assert_eq!(SiteFixture::new().open(&link), Ok(changed), "another browser shows the same run");

    let folder = tempfile::tempdir().expect("a temporary folder");
    site.browser.download_into(folder.path());
    let save = button(&mut site.browser, "save as a scenario");
    site.browser.click_on(save);
    assert!(body(&mut site.browser).contains("sim run lossy-3.yaml --seeds 10000"));
    // Wait for the file to appear. The browser only gives it this name once the download is complete.
    let file = folder.path().join("lossy-3.yaml");
    for _ in (0..1_000).take_while(|_| !file.exists()) {
        sleep(Duration::from_millis(10));
    }
    assert_eq!(
        native(&ScenarioSource::read(&file).expect("the download has finished"), 3),
        changed
    );

    site.browser.back();
    assert_eq!(site.run(), Ok(unchanged));
    assert_eq!(site.browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium and the built site: `.ci/run nightly site`"]
fn the_protocols_and_the_worked_examples_can_be_read() {
    let mut site = SiteFixture::new();
    for (name, part) in [("raft", "Ongaro"), ("examples", "sim run paxos/majority_down")] {
        site.visit(&format!("?list={name}"));
        site.browser.wait_until("document.getElementById('list') !== null");
        let text = site.browser.text("document.getElementById('list').textContent");
        assert!(text.contains(part), "{name}: {text}");
    }
    assert_eq!(site.browser.errors(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium and the built site: `.ci/run nightly site`"]
fn an_address_without_a_run_says_why() {
    let mut site = SiteFixture::new();
    let mut says = |query: &str, part: &str| {
        let output = site.open(query).expect_err("there is no such run");
        assert!(output.contains(part), "{query}: {output}");
    };
    says("?scenario=raft/lost_vot", "did you mean `raft/lost_vote`");
    says("?scenario=partition&yaml=x", "must specify one scenario");
    says("?scenario=raft/lossy&set=run.for=1h", "too long to display");
    says("?yaml=protocol: <b>raft</b>", "unknown protocol `<b>raft</b>`");
    assert_eq!(site.browser.text("document.getElementById('yaml').value"), "protocol: <b>raft</b>");
}
