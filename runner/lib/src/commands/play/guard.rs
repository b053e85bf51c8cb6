//! Ensures that the local web server only serves a browser on this machine that knows the secret URL.
//!
//! Listening only on localhost is not enough, because any web page can make the browser send requests there. The URL's
//! path therefore contains a secret that other pages do not know. The `Host` header is also checked, to block DNS
//! rebinding attacks.

use anyhow::anyhow;

/// Authorises requests using a secret URL.
pub(super) struct RequestAuthorizer {
    port: u16,
    secret: String,
}

/// The parts of an HTTP request that are needed to authorise it.
#[derive(Clone, Copy)]
pub(super) struct RequestInfo<'a> {
    /// The path and query string.
    pub(super) target: &'a str,
    pub(super) host: Option<&'a str>,
    pub(super) origin: Option<&'a str>,
}

impl RequestAuthorizer {
    pub(super) fn new(port: u16) -> anyhow::Result<Self> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).map_err(|error| {
            anyhow!("cannot get random bytes from the operating system: {error}")
        })?;
        Ok(Self { port, secret: format!("{:032x}", u128::from_ne_bytes(bytes)) })
    }

    pub(super) fn address(&self) -> String {
        format!("http://127.0.0.1:{}/{}/", self.port, self.secret)
    }

    /// Returns the query string if the request is authorised.
    pub(super) fn authorise<'a>(&self, request: RequestInfo<'a>) -> Option<&'a str> {
        let own = [format!("127.0.0.1:{}", self.port), format!("localhost:{}", self.port)];
        let is_own_host = request.host.is_some_and(|host| own.iter().any(|own| own == host));
        let is_own_page = |origin: &str| own.iter().any(|own| format!("http://{own}") == origin);
        let (path, query) = request.target.split_once('?').unwrap_or((request.target, ""));
        let is_secret = path == format!("/{}/", self.secret);
        (is_own_host && request.origin.is_none_or(is_own_page) && is_secret).then_some(query)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GUARDED: &str = "/5ec/";

    fn authorise(target: &str, host: Option<&str>, origin: Option<&str>) -> bool {
        let guard = RequestAuthorizer { port: 8_000, secret: "5ec".into() };
        guard.authorise(RequestInfo { target, host, origin }).is_some()
    }

    #[test]
    fn requests_from_our_page_are_allowed() {
        let host = Some("127.0.0.1:8000");
        assert!(authorise(GUARDED, host, None));
        assert!(authorise("/5ec/?event=3", Some("localhost:8000"), Some("http://127.0.0.1:8000")));
    }

    #[test]
    fn other_requests_are_rejected() {
        let host = Some("127.0.0.1:8000");
        assert!(!authorise("/", host, None), "without the secret");
        assert!(!authorise("/5ec", host, None), "another path");
        assert!(!authorise(GUARDED, None, None), "no host");
        assert!(
            !authorise(GUARDED, Some("elsewhere.example:8000"), None),
            "a name that leads here"
        );
        assert!(!authorise(GUARDED, Some("127.0.0.1:8001"), None), "another port");
        assert!(!authorise(GUARDED, host, Some("http://elsewhere.example")), "another page");
        assert!(!authorise(GUARDED, host, Some("null")), "a page without an origin");
    }
}
