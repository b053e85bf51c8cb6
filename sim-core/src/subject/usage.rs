//! What `sim list PROTOCOL` tells the author of a scenario.

/// Describes how to write a scenario for a protocol.
///
/// ```
/// use sim_core::subject::{RequestUsage, Usage};
///
/// const USAGE: Usage = Usage::NONE
///     .requests(&[RequestUsage::new("offer 7", &["7"], "Returns the highest number so far.")])
///     .nodes("Any node takes requests.");
/// assert!(USAGE.settings.is_empty());
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct Usage {
    /// The forms of request that a script can contain.
    pub requests: &'static [RequestUsage],
    /// The keys of `config`.
    pub settings: &'static [SettingUsage],
    /// Which node does what, and what else an author must know to predict the replies.
    pub nodes: &'static str,
    /// A complete scenario that passes.
    pub example: &'static str,
}

impl Usage {
    /// Describes nothing. `sim list` then shows what it can find out from the protocol's types.
    pub const NONE: Self = Self { requests: &[], settings: &[], nodes: "", example: "" };

    /// Sets the forms of request.
    #[must_use]
    pub const fn requests(self, requests: &'static [RequestUsage]) -> Self {
        Self { requests, ..self }
    }

    /// Sets the descriptions of the settings.
    #[must_use]
    pub const fn settings(self, settings: &'static [SettingUsage]) -> Self {
        Self { settings, ..self }
    }

    /// Sets the description of the nodes.
    #[must_use]
    pub const fn nodes(self, nodes: &'static str) -> Self {
        Self { nodes, ..self }
    }

    /// Sets the example.
    #[must_use]
    pub const fn example(self, example: &'static str) -> Self {
        Self { example, ..self }
    }
}

/// One form of request, with its possible replies.
///
/// ```
/// let get = sim_core::subject::RequestUsage::new("get x", &["1", "absent"], "Reads a key.");
/// assert_eq!(get.replies.len(), 2);
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct RequestUsage {
    /// An example, as it is written after `do`.
    pub request: &'static str,
    /// An example of each form of reply, as it is written after `expect`.
    pub replies: &'static [&'static str],
    /// What the request does.
    pub about: &'static str,
}

impl RequestUsage {
    /// Describes a request.
    #[must_use]
    pub const fn new(
        request: &'static str,
        replies: &'static [&'static str],
        about: &'static str,
    ) -> Self {
        Self { request, replies, about }
    }
}

/// One key of a protocol's `config`.
///
/// ```
/// use sim_core::subject::SettingUsage;
///
/// assert!(SettingUsage::new("weight", "1", "The node's share of the keys.").per_node().is_per_node);
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct SettingUsage {
    /// The key.
    pub name: &'static str,
    /// The default, as a YAML value. If no value has the same effect, a description such as "unlimited".
    pub default: &'static str,
    /// What the setting does.
    pub about: &'static str,
    /// Whether nodes usually have values of their own.
    pub is_per_node: bool,
}

impl SettingUsage {
    /// Describes a setting.
    #[must_use]
    pub const fn new(name: &'static str, default: &'static str, about: &'static str) -> Self {
        Self { name, default, about, is_per_node: false }
    }

    /// Marks the setting as one that belongs in the `config` of a single node.
    #[must_use]
    pub const fn per_node(self) -> Self {
        Self { is_per_node: true, ..self }
    }
}
