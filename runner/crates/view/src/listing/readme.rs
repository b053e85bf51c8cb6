//! Turns a protocol's `README.md` into plain text.
//!
//! The READMEs only use headings, paragraphs, lists, links, images and code blocks.

use sim_text::words::wrapped;

use super::HEADING;

/// The way from a protocol's crate to the root of the repository.
const ROOT: &str = "../../../";

/// Formats a README for `width` columns, without its images.
pub(super) fn lines(readme: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut is_below_heading = false;
    for block in readme.trim_end().split("\n\n").filter(|block| !block.starts_with("![")) {
        if !is_below_heading {
            lines.push(String::new());
        }
        is_below_heading = block.starts_with('#');
        if is_below_heading {
            // The title only repeats the protocol's name.
            let title = block.strip_prefix("## ").unwrap_or("Description");
            lines.push(format!("{HEADING}{title}{HEADING:#}"));
        } else if block.starts_with("```") {
            let code = block.lines().filter(|line| !line.starts_with("```"));
            lines.extend(code.map(|line| format!("    {line}")));
        } else if let Some(items) = block.strip_prefix("- ") {
            for item in items.split("\n- ") {
                let mut rows = wrapped(&plain(item), width - 4).into_iter();
                lines.extend(rows.next().map(|row| format!("  - {row}")));
                lines.extend(rows.map(|row| format!("    {row}")));
            }
        } else {
            lines.extend(wrapped(&format!("  {}", plain(block)), width));
        }
    }
    lines
}

/// Joins the lines of a paragraph, and replaces each link by its text. A page of the manual or the web is also named,
/// because the text alone would not lead there.
fn plain(paragraph: &str) -> String {
    let mut text = String::new();
    let mut rest = paragraph;
    while let Some((before, after)) = rest.split_once("](")
        && let Some((before, label)) = before.rsplit_once('[')
        && let Some((target, after)) = after.split_once(')')
    {
        text.extend([before, label]);
        let target = target.trim_start_matches(ROOT);
        if target.starts_with("docs/") || target.starts_with("https://") {
            text.extend([" (", target, ")"]);
        }
        rest = after;
    }
    (text + rest).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_readme_loses_its_markup_and_its_images() {
        let readme = "# ring\n\nSee [`cap`](../../../scenarios/cap.yaml) and\n\
            [the manual](../../../docs/README.md).\n\n![A ring](ring.png)\n\n## Limits\n\n\
            - The ring cannot shrink below three\n  nodes, or grow beyond ten.\n- [1 2] is a list.\n\n\
            ```console\n$ sim run cap\n```\n";
        let text = anstream::adapter::strip_str(&lines(readme, 44).join("\n")).to_string();
        let expected = [
            "",
            "Description",
            "  See `cap` and the manual (docs/README.md).",
            "",
            "Limits",
            "  - The ring cannot shrink below three",
            "    nodes, or grow beyond ten.",
            "  - [1 2] is a list.",
            "",
            "    $ sim run cap",
        ];
        assert_eq!(text.lines().collect::<Vec<_>>(), expected);
    }
}
