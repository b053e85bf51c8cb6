//! Reads container images, and unpacks them into a cache.
//!
//! An [`Image`] is a configuration and a table of files. Names, owners, permissions and times exist only in that table.
//! The contents are stored in numbered files, so no path from an archive is ever used on the host.
//!
//! | module | job |
//! |---|---|
//! | `image`, `config`, `entry`, `error` | the public types |
//! | `name`, `lookup` | which image a reference means |
//! | `store`, `catalogue` | the files of an archive or layout, and the images that they describe |
//! | `compression`, `digest`, `members` | reading, checking and limiting streams |
//! | `layer`, `tree` | the changes in a layer, and the result of applying them |
//! | `folder` | a plain folder as an image |
//! | `cache`, `limits` | what is kept between processes, and how large it may be |
//!
//! This crate is internal to `sim`, and its API can change in any release.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod cache;
mod catalogue;
mod compression;
mod config;
mod digest;
mod entry;
mod error;
mod folder;
mod image;
mod layer;
mod limits;
mod lookup;
mod members;
mod name;
mod oci;
mod store;
mod tree;

pub use config::{HealthCheck, ImageConfig};
pub use entry::{Entry, EntryKind};
pub use error::ImageError;
pub use image::Image;
pub use name::{is_path, pinned_archive};
