//! Tests the HTML timeline that `sim replay --html` writes. `tests/browser` checks it in a browser.

use std::fs;

use super::sandbox::Sandbox;

const FLAW: [&str; 2] = ["--set", "config.flaw=keeps_a_copy"];

#[test]
fn a_page_holds_everything_and_is_the_same_every_time() {
    let sandbox = Sandbox::new();
    let page = |file: &str| {
        let arguments =
            [&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", file], &FLAW[..]];
        let output = sandbox.ring(&arguments.concat()).assert_code(1);
        assert!(output.out.starts_with(&format!("{file}: ")), "{}", output.out);
        sandbox.read(file)
    };
    let one = page("one.html");
    assert_eq!(one, page("other.html"));
    assert!(one.contains("\"verdict\":\"violated\",\"property\":\"one_holder\""));
    assert!(one.contains(
        "own_protocol replay scenarios/ring.yaml --seed 0 --set config.flaw=keeps_a_copy"
    ));
    assert!(one.contains(r#"content="default-src 'none';"#), "the browser may load nothing else");
    for outside in ["src=", "@import", "url("] {
        assert!(!one.contains(outside), "{outside}");
    }
}

#[test]
fn markup_in_a_run_is_escaped() {
    let sandbox = Sandbox::new();
    let ring = sandbox.read("scenarios/ring.yaml");
    let attack = "about: '</script><script>alert(1)</script><!-- script -->'";
    let ring = ring.lines().skip(1).fold(attack.to_owned(), |text, line| text + "\n" + line);
    sandbox.write("scenarios/ring.yaml", &ring);
    sandbox
        .ring(&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", "page.html"])
        .assert_code(0);
    let page = sandbox.read("page.html");
    assert!(!page.contains("</script><script>"));
    assert!(page.contains("\\u003c/script>\\u003cscript>alert(1)"));
    assert_eq!(page.matches("<script").count(), 2);
}

#[test]
fn a_saved_failure_has_a_page_too() {
    let sandbox = Sandbox::new();
    let run = [&["run", "scenarios/ring.yaml", "--seeds", "0..3"], &FLAW[..]].concat();
    sandbox.ring(&run).assert_code(1);
    let kept = "results/ring/failures/one_holder-0.json";
    let output = sandbox.ring(&["replay", kept, "--html", "page.html"]).assert_code(1);
    assert!(output.out.starts_with("page.html: "), "{}", output.out);
    assert!(sandbox.read("page.html").contains("\"verdict\":\"violated\""));
}

#[test]
fn a_page_that_cannot_be_written_is_an_error() {
    let sandbox = Sandbox::new();
    let page =
        |file| sandbox.ring(&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", file]);
    let output = page("scenarios/ring.yaml/page.html").assert_code(2);
    assert!(output.err.contains("scenarios/ring.yaml is not a folder"), "{}", output.err);
    let _ = page("new/page.html").assert_code(0);
}

/// If the disk is full, writing the HTML timeline must fail without damaging the existing file. This test simulates a
/// full disk with a file size limit.
#[test]
#[cfg(unix)]
fn a_full_disk_leaves_the_previous_file_intact() {
    let sandbox = Sandbox::new();
    let page = "\"$SIM\" replay scenarios/small/agree.yaml --seed 0 --html page.html";
    sandbox.shell(&format!("{page} --until 1s")).assert_code(0);
    let old = sandbox.read("page.html");
    let output = sandbox.shell(&format!("ulimit -f 1; exec {page}")).assert_code(2);
    assert!(output.err.contains("cannot write page.html"), "{}", output.err);
    assert_eq!(sandbox.read("page.html"), old);
    assert_eq!(
        fs::read_dir(sandbox.folder.path()).expect("the folder is accessible").count(),
        3,
        "only the scenarios, the page and its stamp are left"
    );
}

#[test]
fn a_part_of_a_run_has_a_page_of_its_own() {
    let sandbox = Sandbox::new();
    let page = |file, part: &[&str]| {
        let whole = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--html", file];
        sandbox.sim(&[&whole[..], part].concat()).assert_code(0).out
    };
    let events = |output: String| {
        let count = output.split(' ').nth(1).expect("the value is a number").replace(',', "");
        count.parse::<u64>().expect("the value is a number")
    };
    let whole = events(page("whole.html", &[]));
    let part = events(page("part.html", &["--from", "3s", "--until", "4s"]));
    assert!(part * 3 < whole && part > 10, "{part} of {whole} events");
    let text = sandbox.read("part.html");
    assert!(text.contains("\"began\":3000000000,\"ended\":4000000000"));
    assert!(text.contains("crash A"), "the fault at 1s is there too");
}
