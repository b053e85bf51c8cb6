//! Converts a [`Snapshot`] to bytes and back. Only the build that wrote the bytes may read them.

use std::sync::Arc;

use sim_core::internal::files::SparseFileContents;

use super::{Attributes, Body, PAGE, Parent, Snapshot, StoredInode};
use crate::{InodeId, Owner};

impl Snapshot {
    /// Appends the snapshot to `bytes`.
    pub fn encode(&self, bytes: &mut Vec<u8>) {
        let Self { inodes, entries, copied } = self;
        let mut out = Writer(bytes);
        out.list(inodes, |out, (ino, StoredInode { body, attributes })| {
            out.word(ino.0).body(body).attributes(attributes)
        });
        out.list(entries, |out, ((parent, name), ino)| {
            match parent {
                Parent::Fixed(path) => out.word(0).bytes(path),
                Parent::Stored(parent) => out.word(1).word(parent.0),
            };
            out.bytes(name).word(ino.0)
        });
        out.list(copied, |out, path| out.bytes(path));
    }

    /// Reads what [`encode`](Self::encode) wrote, and advances `bytes` past it. The caller must detect damaged bytes.
    pub fn decode(bytes: &mut &[u8]) -> Option<Self> {
        let mut input = Reader(bytes);
        let inodes = input.list(|it| {
            let ino = InodeId(it.word()?);
            Some((ino, StoredInode { body: it.body()?, attributes: it.attributes()? }))
        })?;
        let entries = input.list(|it| {
            let parent = match it.word()? {
                0 => Parent::Fixed(it.text()?),
                _ => Parent::Stored(InodeId(it.word()?)),
            };
            Some(((parent, it.text()?), InodeId(it.word()?)))
        })?;
        let copied = input.list(Reader::text)?;
        *bytes = input.0;
        Some(Self { inodes, entries, copied })
    }
}

pub(crate) struct Writer<'a>(pub(crate) &'a mut Vec<u8>);

impl Writer<'_> {
    pub(crate) fn word(&mut self, value: u64) -> &mut Self {
        self.0.extend(value.to_le_bytes());
        self
    }

    pub(crate) fn size(&mut self, value: usize) -> &mut Self {
        self.word(value as u64)
    }

    pub(crate) fn bytes(&mut self, bytes: impl AsRef<[u8]>) -> &mut Self {
        self.size(bytes.as_ref().len()).0.extend_from_slice(bytes.as_ref());
        self
    }

    pub(crate) fn list<T>(
        &mut self,
        items: impl IntoIterator<Item = T>,
        write: impl Fn(&mut Self, T) -> &mut Self,
    ) -> &mut Self {
        let items: Vec<T> = items.into_iter().collect();
        self.size(items.len());
        items.into_iter().fold(self, write)
    }

    pub(crate) fn body(&mut self, body: &Body) -> &mut Self {
        match body {
            Body::File(contents) => {
                let pages = contents.allocated_pages(0..contents.len());
                self.word(0).size(contents.len());
                self.list(pages, |out, at| out.size(at).bytes(contents.read(at, PAGE)))
            }
            Body::Directory => self.word(1),
            Body::Symlink(target) => self.word(2).bytes(target),
            Body::Socket => self.word(3),
            Body::Fifo => self.word(4),
        }
    }

    pub(crate) fn attributes(&mut self, attributes: &Attributes) -> &mut Self {
        let Attributes {
            owner,
            origin,
            permissions,
            accessed,
            modified,
            changed,
            reserved,
            zeroed,
            extended,
        } = attributes;
        self.word(owner.user.into())
            .word(owner.group.into())
            .list(origin, |out, path| out.bytes(path));
        self.word((*permissions).into()).word(*accessed).word(*modified).word(*changed);
        self.size(*reserved).list(zeroed, |out, range| out.size(range.start).size(range.end));
        self.list(extended, |out, (name, value)| out.bytes(name).bytes(value))
    }
}

pub(crate) struct Reader<'a>(pub(crate) &'a [u8]);

impl<'a> Reader<'a> {
    pub(crate) fn word(&mut self) -> Option<u64> {
        self.0.split_off(..8)?.try_into().ok().map(u64::from_le_bytes)
    }

    pub(crate) fn size(&mut self) -> Option<usize> {
        self.word()?.try_into().ok()
    }

    pub(crate) fn bytes(&mut self) -> Option<&'a [u8]> {
        let length = self.size()?;
        self.0.split_off(..length)
    }

    pub(crate) fn text(&mut self) -> Option<String> {
        String::from_utf8(self.bytes()?.into()).ok()
    }

    pub(crate) fn list<T, C: FromIterator<T>>(
        &mut self,
        read: impl Fn(&mut Self) -> Option<T>,
    ) -> Option<C> {
        (0..self.word()?).map(|_| read(self)).collect()
    }

    pub(crate) fn body(&mut self) -> Option<Body> {
        Some(match self.word()? {
            0 => {
                let mut contents = SparseFileContents::default();
                contents.set_len(self.size()?);
                for _ in 0..self.word()? {
                    contents.write(self.size()?, self.bytes()?);
                }
                Body::File(Arc::new(contents))
            }
            1 => Body::Directory,
            2 => Body::Symlink(self.text()?),
            3 => Body::Socket,
            4 => Body::Fifo,
            _ => return None,
        })
    }

    pub(crate) fn attributes(&mut self) -> Option<Attributes> {
        Some(Attributes {
            owner: Owner {
                user: self.word()?.try_into().ok()?,
                group: self.word()?.try_into().ok()?,
            },
            origin: self.list::<_, Vec<_>>(Self::text)?.pop(),
            permissions: self.word()?.try_into().ok()?,
            accessed: self.word()?,
            modified: self.word()?,
            changed: self.word()?,
            reserved: self.size()?,
            zeroed: self.list(|it| Some(it.size()?..it.size()?))?,
            extended: self.list(|it| Some((it.text()?, it.bytes()?.into())))?,
        })
    }
}
