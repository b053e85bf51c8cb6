//! The dependencies of this package must compile with the simulated tokio. So must these signatures, which the comparison
//! of names in `conformance` cannot check.

#[cfg(target_os = "linux")]
pub async fn metadata(
    entry: tokio::fs::DirEntry,
) -> std::io::Result<(std::fs::Metadata, std::fs::FileType)> {
    Ok((entry.metadata().await?, entry.file_type().await?))
}
