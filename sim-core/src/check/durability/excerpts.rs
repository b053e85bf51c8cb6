//! Shows where two long values differ.

/// Shortens both strings to the region around their first difference.
///
/// ```
/// let zeros = "0".repeat(500);
/// let (one, _) = sim_core::internal::check::durability::excerpts(&format!("{zeros}1"), &zeros);
/// assert_eq!(one, format!("…{}1", &zeros[..40]));
/// ```
#[must_use]
pub fn excerpts(one: &str, other: &str) -> (String, String) {
    const BEFORE: usize = 40;
    const LENGTH: usize = 100;
    let common = one.chars().zip(other.chars()).take_while(|(one, other)| one == other).count();
    let skipped = common.saturating_sub(BEFORE);
    let excerpt = |text: &str| {
        let mut rest = text.chars().skip(skipped);
        let middle: String = rest.by_ref().take(LENGTH).collect();
        let dots = |is_cut| if is_cut { "…" } else { "" };
        format!("{}{middle}{}", dots(skipped > 0), dots(rest.next().is_some()))
    };
    (excerpt(one), excerpt(other))
}
