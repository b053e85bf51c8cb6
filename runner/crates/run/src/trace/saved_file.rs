//! Shortens the file operations of a step that only saves a file. A program may do that in nearly every step, and the
//! separate operations would then crowd out its messages.

use sim_text::words::many;

/// Returns one line, such as `saves 9 bytes to journal; sync 1 begins`, if `operations` are writes to one file, followed
/// by an fsync of the file and one of its directory. Any other sequence may be a bug, so it has to be shown in full.
pub fn in_one_line(operations: &[&str], sync: &str) -> Option<String> {
    let [writes @ .., fsync, "fsync directory"] = operations else { return None };
    let file = fsync.strip_prefix("fsync ").filter(|_| !writes.is_empty())?;
    let length = |write: &&str| {
        let (_offset, length) = write.strip_prefix(file)?.strip_prefix(" at ")?.split_once(": ")?;
        length.strip_suffix(" bytes")?.parse::<u64>().ok()
    };
    let bytes = writes.iter().map(length).sum::<Option<u64>>()?;
    Some(format!("saves {} to {file}; {sync}", many(bytes, "byte")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complete_save_of_one_file_is_shortened() {
        let line = |operations: &[&str]| in_one_line(operations, "sync 1 begins");
        let save = ["log at 0: 2 bytes", "log at 2: 7 bytes", "fsync log", "fsync directory"];
        assert_eq!(line(&save).as_deref(), Some("saves 9 bytes to log; sync 1 begins"));
        assert_eq!(line(&save[..3]), None);
        assert_eq!(line(&["data at 0: 2 bytes", "fsync log", "fsync directory"]), None);
        assert_eq!(line(&["rename new to log", "fsync log", "fsync directory"]), None);
    }
}
