//! Paths in one form, however they were typed. Only their text counts: no symbolic link is followed.

use std::path::{Component, Path, PathBuf};

/// The absolute path, without `.` and `..`.
pub fn absolute(path: &Path) -> PathBuf {
    normal(&std::path::absolute(path).unwrap_or_else(|_| path.into()))
}

/// A path that reveals nothing about this machine and does not depend on how the file was typed: relative to the
/// working directory. A file outside of it that was typed with an absolute path is reduced to its name.
pub fn anywhere(path: &Path) -> String {
    std::env::current_dir().map_or_else(|_| shown(path), |here| anywhere_from(&here, path))
}

fn anywhere_from(here: &Path, path: &Path) -> String {
    let (here, there) = (normal(here), normal(&here.join(path)));
    let relative = match there.strip_prefix(&here) {
        Ok(below) => below.into(),
        Err(_) if path.is_absolute() => path.file_name().map_or_else(|| path.into(), PathBuf::from),
        Err(_) => {
            let both = here.iter().zip(&there).take_while(|(one, other)| one == other).count();
            let up = here.iter().skip(both).map(|_| "..".as_ref());
            up.chain(there.iter().skip(both)).collect()
        }
    };
    shown(&relative)
}

/// The folder of a file; `.` for a name alone.
pub fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."))
}

/// A path with `/` between its parts, on every system.
pub fn shown(path: &Path) -> String {
    let shown = path.display().to_string();
    if cfg!(windows) { shown.replace('\\', "/") } else { shown }
}

/// A path for people to read: letters that would move the cursor or turn the text around are spelt out.
pub fn visible(path: &str) -> String {
    let spell = |c: char| if is_invisible(c) { c.escape_unicode().to_string() } else { c.into() };
    path.chars().map(spell).collect()
}

/// Whether a terminal obeys a letter, and does not show it.
pub fn is_invisible(c: char) -> bool {
    let turns =
        matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c.is_control() || turns || matches!(c, '\u{2028}' | '\u{2029}')
}

fn normal(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            // `..` removes the folder before it. At the root it has no effect; at the start of a relative path it
            // stays.
            Component::ParentDir if normal.file_name().is_some_and(|name| name != "..") => {
                normal.pop();
            }
            Component::ParentDir if normal.has_root() => {}
            part => normal.push(part),
        }
    }
    normal
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_letter_of_a_path_is_seen() {
        assert_eq!(visible("a\u{1b}[31m\u{202e}é.yaml"), "a\\u{1b}[31m\\u{202e}é.yaml");
    }

    #[test]
    #[cfg(unix)]
    fn a_file_has_one_name_however_it_is_typed() {
        let from = |path: &str| anywhere_from(Path::new("/home/x"), Path::new(path));
        for typed in
            ["s/a.yaml", "./s/a.yaml", "../x/s/a.yaml", "s/../s//a.yaml", "/home/x/s/a.yaml"]
        {
            assert_eq!(from(typed), "s/a.yaml", "{typed}");
        }
        assert_eq!(from("../y/a.yaml"), "../y/a.yaml");
        assert_eq!(from("s/../../../z/./a.yaml"), "../../z/a.yaml");
        assert_eq!(from("/tmp/secret/a.yaml"), "a.yaml");
        assert_eq!(from("../../../../a.yaml"), "../../a.yaml", "above the root there is nothing");
    }
}
