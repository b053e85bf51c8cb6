//! Formats stack traces.

use std::fmt;

use sim_probe::SourceLine;
use sim_text::words::clipped;

use crate::code::is_runtime_function;

/// The number of frames of each stack in a failure message.
const QUOTED_FRAMES: usize = 6;

/// The length at which a failure message cuts a function's name. Templates can make it thousands of characters long.
const LONGEST_NAME: usize = 70;

/// A call that has not returned. It may have been inlined.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Frame {
    /// The file name of the executable or library, or `None` for generated code.
    pub(super) module: Option<String>,
    /// The address, as the module's own tables give it.
    pub(super) address: u64,
    pub(super) function: Option<String>,
    /// The path of the source file, and the line.
    pub(super) source: Option<(String, u32)>,
}

impl Frame {
    /// Whether the frame belongs to the dynamic loader, or to the standard library of C, C++, Rust or Go.
    fn is_runtime(&self) -> bool {
        let starts = |text: Option<&str>, prefixes: &[&str]| {
            text.is_some_and(|text| prefixes.iter().any(|it| text.starts_with(it)))
        };
        let file = self.source.as_ref().map(|(file, _)| file.as_str());
        starts(self.module.as_deref(), &["ld-", "libc.so", "libpthread", "libstdc++", "libgcc_s"])
            || self.function.as_deref().is_some_and(is_runtime_function)
            || starts(file, &["/rustc/", "/usr/include/"])
    }

    fn shortened(&self) -> Self {
        let name = |path: &str| path.rsplit('/').next().unwrap_or_default().to_owned();
        Self {
            function: self.function.as_ref().map(|it| clipped(it, LONGEST_NAME)),
            source: self.source.as_ref().map(|(path, line)| (name(path), *line)),
            ..self.clone()
        }
    }
}

impl fmt::Display for Frame {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.function {
            Some(function) => f.write_str(function)?,
            None => write!(f, "{:#x}", self.address)?,
        }
        match (&self.source, &self.module) {
            (Some((file, line)), _) => write!(f, " at {file}:{line}"),
            (None, Some(module)) => write!(f, " in {module}"),
            (None, None) => Ok(()),
        }
    }
}

/// Formats all frames, each after a line break.
pub(super) fn complete(stack: &[Frame]) -> String {
    let may_be_cut = stack.len() >= super::unwind::MAX_FRAMES;
    let remark = may_be_cut.then(|| "\n  (any further frames are only in the core file)".into());
    stack.iter().map(|frame| format!("\n  {frame}")).chain(remark).collect()
}

/// Like [`complete`], but with only the innermost frames of the program itself, and the library function that it called.
pub(super) fn brief(stack: &[Frame]) -> String {
    brief_lines(stack).iter().map(|line| format!("\n  {line}")).collect()
}

/// Formats the innermost frame of the program itself that has a name.
pub(super) fn caller(stack: &[Frame]) -> Option<String> {
    let frame = stack.iter().find(|it| it.function.is_some() && !it.is_runtime())?;
    Some(Frame { module: None, ..frame.shortened() }.to_string())
}

/// Returns the line of the innermost frame of the program itself that has one.
pub(super) fn own_line(stack: &[Frame]) -> Option<SourceLine> {
    // Rust writes a method of a slice or a reference as `<[core::…] as Trait>::method`.
    let is_of_runtime_type = |frame: &Frame| {
        let name = frame.function.as_deref().unwrap_or_default();
        is_runtime_function(name.trim_start_matches(|it: char| "<[(&*".contains(it)))
    };
    stack.iter().filter(|it| !it.is_runtime() && !is_of_runtime_type(it)).find_map(|frame| {
        let Frame { function, source, .. } = frame.shortened();
        let (file, line) = source?;
        Some(SourceLine::new(function?, file, line))
    })
}

/// Returns the lines of [`brief`].
pub(super) fn brief_lines(stack: &[Frame]) -> Vec<String> {
    let shown: Vec<&Frame> = match stack.iter().position(|frame| !frame.is_runtime()) {
        Some(first) => {
            let own = stack.iter().filter(|frame| !frame.is_runtime());
            stack[..first].last().into_iter().chain(own).collect()
        }
        None => stack.iter().collect(),
    };
    let lines: Vec<String> = shown.iter().map(|it| it.shortened().to_string()).collect();
    let mut lines = lines.chunk_by(|a, b| a == b).map(|same| match same {
        [line] => line.clone(),
        _ => format!("{} (repeated)", same[0]),
    });
    let mut quoted: Vec<String> = lines.by_ref().take(QUOTED_FRAMES).collect();
    quoted.extend(lines.next().map(|_| "…".into()));
    quoted
}
