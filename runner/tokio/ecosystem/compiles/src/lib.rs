//! Checks that this package's dependencies compile with the simulated tokio. The code below also checks some return
//! types, because the API comparison in `conformance` only looks at names.

#[cfg(target_os = "linux")]
pub async fn metadata(
    entry: tokio::fs::DirEntry,
) -> std::io::Result<(std::fs::Metadata, std::fs::FileType)> {
    Ok((entry.metadata().await?, entry.file_type().await?))
}
