//! Conformance programs for files and directories.

use std::fmt::Debug;
use std::io::{self, SeekFrom};
use std::path::PathBuf;

use tokio::fs::{self, File, OpenOptions};
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};

use crate::OutputLog;

/// Creates an empty directory and returns its path.
async fn empty(name: &str) -> PathBuf {
    let path = std::env::temp_dir().join("sim-tokio-conformance").join(name);
    // An earlier run may have left the directory behind.
    let _ = fs::remove_dir_all(&path).await;
    fs::create_dir_all(&path).await.expect("the path can be created");
    path
}

fn describe<T: Debug>(result: io::Result<T>) -> String {
    match result {
        Ok(value) => format!("{value:?}"),
        Err(error) => format!("{:?}", error.kind()),
    }
}

pub(crate) async fn directories(notes: OutputLog) {
    let root = empty("directories").await;
    let log = root.join("data/log");
    notes.add(describe(fs::create_dir(&log).await));
    notes.add(describe(fs::create_dir_all(&log).await));
    notes.add(describe(fs::create_dir_all(&log).await));
    notes.add(describe(fs::create_dir(&log).await));
    let mut entries = fs::read_dir(&log).await.expect("the path exists");
    notes.add(entries.next_entry().await.expect("the directory is readable").is_none());
    notes.add(describe(fs::try_exists(&log).await));
    let directory = File::open(&log).await.expect("a directory can be opened");
    notes.add(describe(directory.sync_all().await));
    fs::write(log.join("one"), "1").await.expect("the directory exists");
    notes.add(describe(fs::remove_dir(&log).await));
    let mut entries = fs::read_dir(root.join("data")).await.expect("the path exists");
    let entry = entries
        .next_entry()
        .await
        .expect("the directory is readable")
        .expect("the directory has an entry");
    let kind = entry.file_type().await.expect("the path exists");
    notes.add(format!("{:?} {} {}", entry.file_name(), kind.is_dir(), kind.is_file()));
    notes.add(describe(fs::remove_dir_all(root.join("data")).await));
    notes.add(describe(fs::try_exists(&log).await));
    notes.add(describe(fs::metadata(&root).await.map(|it| (it.is_dir(), it.is_file()))));
}

pub(crate) async fn open_files_outlive_their_names(notes: OutputLog) {
    let root = empty("open").await;
    let (snapshot, next) = (root.join("snapshot"), root.join("next"));
    fs::write(&snapshot, vec![1; 100]).await.expect("the path can be created");
    let mut old = File::open(&snapshot).await.expect("the path exists");
    let mut bytes = [0; 40];
    old.read_exact(&mut bytes).await.expect("the file is long enough");
    fs::write(&next, vec![2; 10]).await.expect("the path can be created");
    fs::rename(&next, &snapshot).await.expect("the path exists");
    let mut rest = Vec::new();
    old.read_to_end(&mut rest).await.expect("the file is open");
    notes.add(format!("{} {:?}", rest.len(), rest.first()));
    notes.add(fs::read(&snapshot).await.expect("the path exists").len());

    let mut file =
        OpenOptions::new().read(true).write(true).open(&snapshot).await.expect("the file exists");
    fs::remove_file(&snapshot).await.expect("the path exists");
    file.write_all(b"abc").await.expect("the file is open");
    file.flush().await.expect("the file is open");
    notes.add(describe(file.sync_all().await));
    notes.add(file.metadata().await.expect("the file is open").len());
    notes.add(describe(fs::metadata(&snapshot).await.map(drop)));
}

#[expect(
    clippy::suspicious_open_options,
    clippy::nonsensical_open_options,
    reason = "both runtimes must refuse these combinations in the same way"
)]
pub(crate) async fn options(notes: OutputLog) {
    let root = empty("options").await;
    let file = root.join("file");
    notes.add(describe(File::open(&file).await.map(drop)));
    notes.add(describe(OpenOptions::new().create(true).open(&file).await.map(drop)));
    notes
        .add(describe(OpenOptions::new().write(true).create_new(true).open(&file).await.map(drop)));
    notes
        .add(describe(OpenOptions::new().write(true).create_new(true).open(&file).await.map(drop)));
    notes.add(describe(OpenOptions::new().append(true).truncate(true).open(&file).await.map(drop)));
    fs::write(&file, "one two").await.expect("the path exists");
    let mut writes = OpenOptions::new().write(true).open(&file).await.expect("the path exists");
    writes.write_all(b"ONE").await.expect("the file is open");
    writes.flush().await.expect("the file is open");
    let mut appends = OpenOptions::new().append(true).open(&file).await.expect("the path exists");
    appends.write_all(b" three").await.expect("the file is open");
    appends.flush().await.expect("the file is open");
    notes.add(describe(fs::read_to_string(&file).await));
    writes.set_len(5).await.expect("the file is open");
    notes.add(describe(fs::read_to_string(&file).await));
    notes.add(describe(fs::copy(&file, root.join("copy")).await));
    notes.add(describe(fs::read_to_string(root.join("copy")).await));
}

pub(crate) async fn places(notes: OutputLog) {
    let root = empty("places").await;
    let mut file = File::create_new(root.join("file")).await.expect("the name is unused");
    file.write_all(b"0123456789").await.expect("the file is open");
    notes.add(describe(file.seek(SeekFrom::End(-3)).await));
    let mut second = file.try_clone().await.expect("the file is open");
    let mut byte = [0];
    second.read_exact(&mut byte).await.expect("the file is long enough");
    notes.add(char::from(byte[0]));
    notes.add(describe(file.stream_position().await));
    notes.add(describe(file.seek(SeekFrom::Start(12)).await));
    file.write_all(b"x").await.expect("the file is open");
    file.flush().await.expect("the file is open");
    notes.add(format!("{:?}", fs::read(root.join("file")).await.expect("the path exists")));
}

pub(crate) async fn wrong_paths(notes: OutputLog) {
    let root = empty("wrong").await;
    let file = root.join("file");
    fs::write(&file, "").await.expect("the path can be created");
    notes.add(describe(fs::write(root.join("missing/file"), "").await));
    notes.add(describe(fs::write(file.join("below"), "").await));
    notes.add(describe(fs::read(&root).await));
    notes.add(describe(fs::write(&root, "").await));
    notes.add(describe(fs::read_dir(&file).await.map(drop)));
    notes.add(describe(fs::create_dir(&file).await));
    notes.add(describe(fs::rename(root.join("none"), &file).await));
    notes.add(describe(fs::remove_file(root.join("none")).await));
    notes.add(describe(fs::remove_dir(&file).await));
    let whole = fs::canonicalize(root.join("../wrong/./file")).await.expect("the path exists");
    notes.add(whole.ends_with("wrong/file") && whole.is_absolute());
}

/// Tests renames, hard links and open handles. A simulated file system that identified files by path instead of by
/// inode would get these wrong.
pub(crate) async fn names(notes: OutputLog) {
    let root = empty("names").await;
    let at = |name: &str| root.join(name);
    fs::write(at("log"), "old").await.expect("the path can be created");
    let mut reads = File::open(at("log")).await.expect("the path exists");
    // Flush as well, because tokio only reports a failed write at the next flush.
    notes.add(describe(reads.write_all(b"x").await.and(reads.flush().await)));
    notes.add(describe(reads.set_len(0).await));
    let mut appends =
        OpenOptions::new().append(true).open(at("log")).await.expect("the path exists");
    notes.add(describe(appends.read(&mut [0]).await));
    fs::write(at("log.new"), "compacted").await.expect("the path can be created");
    fs::rename(at("log.new"), at("log")).await.expect("the path exists");
    notes.add(describe(appends.write_all(b" late").await.and(appends.flush().await)));
    notes.add(describe(fs::read_to_string(at("log")).await));

    notes.add(describe(fs::create_dir_all(at("log/below")).await));
    notes.add(describe(fs::create_dir_all(at("log")).await));
    fs::create_dir(at("old")).await.expect("the name is unused");
    notes.add(describe(fs::hard_link(at("log"), at("old/link")).await));
    notes.add(describe(fs::rename(at("old"), at("new")).await));
    notes.add(describe(fs::rename(at("log"), at("new")).await));
    notes.add(describe(fs::rename(at("new"), at("new/within")).await));
    fs::write(at("log"), "changed").await.expect("the path exists");
    notes.add(describe(fs::read_to_string(at("new/link")).await));
    notes.add(describe(fs::read_link(at("new/link")).await));
    notes.add(describe(fs::metadata(at("missing/../log")).await.map(drop)));
    notes.add(describe(File::open("").await.map(drop)));
}

pub(crate) async fn holes(notes: OutputLog) {
    let path = empty("holes").await.join("file");
    let mut file = File::create_new(&path).await.expect("the name is unused");
    notes.add(describe(file.set_len(1 << 30).await));
    notes.add(describe(file.seek(SeekFrom::End(0)).await));
    file.write_all(b"x").await.expect("the file is open");
    notes.add(describe(file.sync_all().await));
    notes.add(describe(file.seek(SeekFrom::End(-2)).await));
    notes.add(describe(file.read_u16().await));
    fs::remove_file(&path).await.expect("the path exists");
}
