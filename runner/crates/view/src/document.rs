//! Writes a self-contained HTML file that holds styles, JSON data and the scripts that render the data. The page works
//! offline, and its content security policy forbids network access.
//!
//! The scripts insert the data as text only, so nothing that a user wrote is ever parsed as HTML.

use std::io;

use serde::Serialize;

/// The parts of an HTML file other than its data.
pub(crate) struct HtmlDocument<'a> {
    /// The title, as plain text.
    pub(crate) title: &'a str,
    /// The style sheets to include after the shared ones.
    pub(crate) styles: &'a [&'a str],
    /// The HTML of the body.
    pub(crate) body: &'a str,
    /// The scripts to include after the shared ones. They get the data from `readData()`.
    pub(crate) scripts: &'a [&'a str],
    /// Whether the scripts have a scope of their own. Another document can then replace this one in its window.
    pub(crate) is_module: bool,
}

const HEAD: &str = include_str!("document/head.html");
const STYLES: [&str; 2] =
    [include_str!("document/uplot/uPlot.min.css"), include_str!("document/base.css")];
const SCRIPTS: [&str; 4] = [
    include_str!("document/base.js"),
    concat!("/*\n", include_str!("document/uplot/LICENSE"), "\n*/\n"),
    include_str!("document/uplot/uPlot.iife.min.js"),
    include_str!("document/charts.js"),
];

impl HtmlDocument<'_> {
    /// Writes the HTML file, embedding `data` as JSON.
    pub(crate) fn write(&self, data: &impl Serialize, out: &mut dyn io::Write) -> io::Result<()> {
        writeln!(out, "{HEAD}<title>{}</title>\n<style>", escaped(self.title))?;
        STYLES.iter().chain(self.styles).try_for_each(|style| writeln!(out, "{style}"))?;
        write!(out, "</style>\n</head>\n<body>\n{}", self.body)?;
        write!(out, r#"<script type="application/json" id="data">"#)?;
        // The serializer writes a few bytes at a time, which is slow through a trait object.
        let mut json = io::BufWriter::new(ScriptEscaper(out));
        serde_json::to_writer(&mut json, data)?;
        json.into_inner()?;
        let attribute = if self.is_module { r#" type="module""# } else { "" };
        writeln!(out, "</script>\n<script{attribute}>")?;
        SCRIPTS.iter().chain(self.scripts).try_for_each(|script| writeln!(out, "{script}"))?;
        writeln!(out, "</script>\n</body>\n</html>")
    }
}

/// Escapes `<` in JSON so that it can be embedded in a script element. No other character can close the element.
struct ScriptEscaper<'a>(&'a mut dyn io::Write);

impl io::Write for ScriptEscaper<'_> {
    fn write(&mut self, text: &[u8]) -> io::Result<usize> {
        let plain = text.iter().position(|byte| *byte == b'<').unwrap_or(text.len());
        if plain > 0 {
            return self.0.write(&text[..plain]);
        }
        if text.is_empty() {
            return Ok(0);
        }
        self.0.write_all(b"\\u003c")?;
        Ok(1)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Escapes text for HTML.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
