//! Makes two stores that are written in Rust available to crates.py.

use std::ffi::{CStr, CString, c_char};
use std::sync::RwLock;

use fjall::{KeyspaceCreateOptions, KvSeparationOptions, PersistMode, Readable};
use surrealkv::{Durability, LSMIterator};

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;
type Words = Vec<Vec<u8>>;

/// The methods of store.py. Keys and values alternate in a list, and an empty value is a deletion.
trait Store: Send + Sync {
    fn commit(&self, changes: &[&str]) -> Result;
    fn get(&self, key: &str) -> Result<Option<Vec<u8>>>;
    fn scan(&self) -> Result<Words>;
    fn maintain(&self) -> Result;
    fn close(self: Box<Self>) -> Result;
}

struct Fjall {
    rows: fjall::Keyspace,
    db: fjall::Database,
}

impl Fjall {
    fn open(memtable: u64, separate_values: bool) -> Result<Self> {
        // With several workers, the first spins until another takes a compaction, which is slow in sim.
        let db = fjall::Database::builder("db").worker_threads(1).open()?;
        // A keyspace keeps its first options, so each combination needs its own.
        let rows = db.keyspace(&format!("{memtable}-{separate_values}"), || {
            KeyspaceCreateOptions::default()
                .max_memtable_size(memtable)
                .with_kv_separation(separate_values.then(KvSeparationOptions::default))
        })?;
        Ok(Self { rows, db })
    }
}

impl Store for Fjall {
    fn commit(&self, changes: &[&str]) -> Result {
        let mut batch = self.db.batch().durability(Some(PersistMode::SyncAll));
        for change in changes.chunks(2) {
            match change[1] {
                "" => batch.remove(&self.rows, change[0]),
                value => batch.insert(&self.rows, change[0], value),
            }
        }
        Ok(batch.commit()?)
    }

    fn get(&self, key: &str) -> Result<Option<Vec<u8>>> {
        Ok(self.rows.get(key)?.map(|value| value.to_vec()))
    }

    fn scan(&self) -> Result<Words> {
        let (snapshot, mut words) = (self.db.snapshot(), Vec::new());
        for row in snapshot.iter(&self.rows) {
            let (key, value) = row.into_inner()?;
            words.extend([key.to_vec(), value.to_vec()]);
        }
        Ok(words)
    }

    // Manual compaction is not a documented part of the interface.
    fn maintain(&self) -> Result {
        Ok(self.db.persist(PersistMode::SyncAll)?)
    }

    fn close(self: Box<Self>) -> Result {
        Ok(())
    }
}

struct SurrealKv {
    tree: surrealkv::Tree,
    runtime: tokio::runtime::Runtime,
}

impl SurrealKv {
    fn open(memtable: usize, separate_values: bool) -> Result<Self> {
        let runtime = tokio::runtime::Runtime::new()?;
        let builder = surrealkv::TreeBuilder::new()
            .with_path("db".into())
            .with_max_memtable_size(memtable)
            .with_enable_vlog(separate_values);
        Ok(Self { tree: runtime.block_on(async { builder.build() })?, runtime })
    }
}

impl Store for SurrealKv {
    fn commit(&self, changes: &[&str]) -> Result {
        let mut transaction = self.tree.begin()?.with_durability(Durability::Immediate);
        for change in changes.chunks(2) {
            match change[1] {
                "" => transaction.delete(change[0].as_bytes())?,
                value => transaction.set(change[0].as_bytes(), value.as_bytes())?,
            }
        }
        Ok(self.runtime.block_on(transaction.commit())?)
    }

    fn get(&self, key: &str) -> Result<Option<Vec<u8>>> {
        Ok(self.tree.begin()?.get(key.as_bytes())?.map(|value| value.to_vec()))
    }

    fn scan(&self) -> Result<Words> {
        let (transaction, mut words) = (self.tree.begin()?, Vec::new());
        let mut cursor = transaction.iter()?;
        cursor.seek_first()?;
        while cursor.valid() {
            words.extend([cursor.key().user_key().to_vec(), cursor.value()?.to_vec()]);
            cursor.next()?;
        }
        Ok(words)
    }

    fn maintain(&self) -> Result {
        let _context = self.runtime.enter();
        self.tree.compact_range(None, None, &Default::default())?;
        Ok(())
    }

    fn close(self: Box<Self>) -> Result {
        let Self { tree, runtime } = *self;
        Ok(runtime.block_on(async move { tree.close().await })?)
    }
}

fn handle(request: &str) -> Result<Words> {
    static STORE: RwLock<Option<Box<dyn Store>>> = RwLock::new(None);
    match request.split(' ').collect::<Vec<_>>().as_slice() {
        ["fjall", memtable, separate] => {
            *STORE.write()? = Some(Box::new(Fjall::open(memtable.parse()?, separate.parse()?)?));
        }
        ["surrealkv", memtable, separate] => {
            let store = SurrealKv::open(memtable.parse()?, separate.parse()?)?;
            *STORE.write()? = Some(Box::new(store));
        }
        ["close"] => STORE.write()?.take().ok_or("no store is open")?.close()?,
        words => {
            let guard = STORE.read()?;
            let store = guard.as_ref().ok_or("no store is open")?;
            match words {
                ["commit", changes @ ..] => store.commit(changes)?,
                ["get", key] => return Ok(store.get(key)?.into_iter().collect()),
                ["scan"] => return store.scan(),
                ["maintain"] => store.maintain()?,
                _ => return Err("unknown request".into()),
            }
        }
    }
    Ok(Vec::new())
}

/// Carries out a request, and passes its result or its error to `reply`.
///
/// # Safety
///
/// `request` must be a valid C string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn call(request: *const c_char, reply: extern "C" fn(bool, *const c_char)) {
    // SAFETY: The caller guarantees it.
    let request = unsafe { CStr::from_ptr(request) }.to_string_lossy();
    match handle(&request).and_then(|words| Ok(CString::new(words.join(&b' '))?)) {
        Ok(text) => reply(true, text.as_ptr()),
        Err(error) => reply(false, CString::new(format!("{error:?}")).unwrap_or_default().as_ptr()),
    }
}
