//! `sim replay --html`: writes the page of one run. `tests/browser` checks it in a browser.

use std::fs;

use super::place::Place;

const FLAW: [&str; 2] = ["--set", "config.flaw=keeps_a_copy"];

#[test]
fn a_page_holds_everything_and_is_the_same_every_time() {
    let place = Place::new();
    let page = |file: &str| {
        let arguments =
            [&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", file], &FLAW[..]];
        let said = place.ring(&arguments.concat()).ends_with(1);
        assert!(said.out.starts_with(&format!("{file}: ")), "{}", said.out);
        place.read(file)
    };
    let one = page("one.html");
    assert_eq!(one, page("other.html"));
    assert!(one.contains("\"verdict\":\"violated\",\"property\":\"one_holder\""));
    assert!(one.contains("sim replay scenarios/ring.yaml --seed 0 --set config.flaw=keeps_a_copy"));
    assert!(one.contains(r#"content="default-src 'none';"#), "the browser may load nothing else");
    for outside in ["src=", "@import", "url("] {
        assert!(!one.contains(outside), "{outside}");
    }
}

#[test]
fn texts_of_a_run_stay_text() {
    let place = Place::new();
    let ring = place.read("scenarios/ring.yaml");
    let attack = "about: '</script><script>alert(1)</script><!-- script -->'";
    let ring = ring.lines().skip(1).fold(attack.to_owned(), |text, line| text + "\n" + line);
    place.write("scenarios/ring.yaml", &ring);
    place
        .ring(&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", "page.html"])
        .ends_with(0);
    let page = place.read("page.html");
    assert!(!page.contains("</script><script>"));
    assert!(page.contains("\\u003c/script>\\u003cscript>alert(1)"));
    assert_eq!(page.matches("<script").count(), 2);
}

#[test]
fn a_kept_failure_has_a_page_too() {
    let place = Place::new();
    let run = [&["run", "scenarios/ring.yaml", "--seeds", "0..3"], &FLAW[..]].concat();
    place.ring(&run).ends_with(1);
    let kept = "results/ring/failures/one_holder-0.json";
    let said = place.ring(&["replay", kept, "--html", "page.html"]).ends_with(1);
    assert!(said.out.starts_with("page.html: "), "{}", said.out);
    assert!(place.read("page.html").contains("\"verdict\":\"violated\""));
}

#[test]
fn a_page_that_cannot_be_written_is_an_error() {
    let place = Place::new();
    let page = |file| place.ring(&["replay", "scenarios/ring.yaml", "--seed", "0", "--html", file]);
    let said = page("scenarios/ring.yaml/page.html").ends_with(2);
    assert!(said.err.contains("scenarios/ring.yaml is not a folder"), "{}", said.err);
    let _ = page("new/page.html").ends_with(0);
}

/// A limit on the size of files acts like a full disk.
#[test]
#[cfg(unix)]
fn a_page_that_finds_no_room_leaves_the_one_that_was_there() {
    let place = Place::new();
    place.write("page.html", "the old page");
    let page = "\"$SIM\" replay scenarios/small/agree.yaml --seed 0 --html page.html";
    let said = place.shell(&format!("ulimit -f 1; exec {page}")).ends_with(2);
    assert!(said.err.contains("cannot write page.html"), "{}", said.err);
    assert_eq!(place.read("page.html"), "the old page");
    assert_eq!(fs::read_dir(place.folder.path()).expect("a folder").count(), 2, "nothing is left");
}

#[test]
fn a_part_of_a_run_has_a_page_of_its_own() {
    let place = Place::new();
    let page = |file, part: &[&str]| {
        let whole = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--html", file];
        place.sim(&[&whole[..], part].concat()).ends_with(0).out
    };
    let events = |said: String| {
        let count = said.split(' ').nth(1).expect("a number").replace(',', "");
        count.parse::<u64>().expect("a number")
    };
    let whole = events(page("whole.html", &[]));
    let part = events(page("part.html", &["--from", "3s", "--until", "4s"]));
    assert!(part * 3 < whole && part > 10, "{part} of {whole} events");
    let text = place.read("part.html");
    assert!(text.contains("\"began\":3000000000,\"ended\":4000000000"));
    assert!(text.contains("crash A"), "the fault at 1s is there too");
}
