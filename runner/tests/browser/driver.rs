//! Drives a headless browser: sends keyboard, mouse and touch input, and inspects the page.
//!
//! Chromium speaks the DevTools protocol. For Firefox, the module `bidi` translates the calls that the tests of links and
//! saving need.

mod bidi;

use std::collections::VecDeque;
use std::io::{BufRead as _, BufReader, Lines};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, ChildStderr, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tungstenite::{Message, WebSocket};

/// A browser process with a single page.
pub(super) struct Browser {
    process: Child,
    socket: WebSocket<TcpStream>,
    /// The session of the page in Chromium.
    session: Option<String>,
    /// The browsing context of the page in Firefox.
    context: Option<Value>,
    calls: u64,
    /// The page's exceptions, console messages, and requests for external URLs.
    errors: VecDeque<String>,
    /// The page is allowed to request URLs that start with this prefix. It is empty if the page is a local file.
    site: String,
    /// The browser's standard error, which is kept open so that writes to it do not fail.
    _stderr: Lines<BufReader<ChildStderr>>,
    _profile: tempfile::TempDir,
}

/// How long to wait for the browser before assuming that it is stuck.
const TIMEOUT: Duration = Duration::from_secs(60);

impl Browser {
    /// Starts a browser with a window of the given size, and opens `file`.
    pub(super) fn open(file: &Path, width: u32, height: u32) -> Self {
        let mut browser = Self::start();
        browser.size(width, height, false);
        browser.go(file);
        browser
    }

    /// Starts a browser with an empty page.
    pub(super) fn start() -> Self {
        let firefox = std::env::var_os("FIREFOX");
        let is_firefox = firefox.is_some();
        let program =
            firefox.or_else(|| std::env::var_os("CHROMIUM")).unwrap_or_else(|| "chromium".into());
        let profile = tempfile::tempdir().expect("a temporary folder");
        let mut command = Command::new(&program);
        if is_firefox {
            command.args(["--headless", "--no-remote", "--profile"]).arg(profile.path());
        } else {
            command.args(["--headless=new", "--no-sandbox", "--disable-gpu"]);
            command.arg(format!("--user-data-dir={}", profile.path().display()));
        }
        let mut process = command
            .args(["--remote-debugging-port=0", "about:blank"])
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap_or_else(|error| {
                panic!("cannot start {program:?} (set CHROMIUM to use another browser): {error}")
            });
        let mut output =
            BufReader::new(process.stderr.take().expect("the stream is piped")).lines();
        let address = output
            .find_map(|line| Some(line.ok()?.split_once(" listening on ws://")?.1.to_owned()))
            .expect("the browser says where it listens");
        let host = address.split('/').next().expect("a host");
        let address = format!("ws://{address}{}", if is_firefox { "/session" } else { "" });
        let stream = TcpStream::connect(host).expect("the server accepts connections");
        stream.set_read_timeout(Some(TIMEOUT)).expect("the timeout can be set");
        let (socket, _) =
            tungstenite::client(&address, stream).expect("the WebSocket handshake succeeds");
        let mut browser = Self {
            process,
            socket,
            session: None,
            context: None,
            calls: 0,
            errors: VecDeque::new(),
            site: String::new(),
            _stderr: output,
            _profile: profile,
        };
        if is_firefox {
            browser.open_bidi_session();
            return browser;
        }
        let target = browser.call("Target.createTarget", &json!({ "url": "about:blank" }));
        let attach = json!({ "targetId": target["targetId"], "flatten": true });
        let session = browser.call("Target.attachToTarget", &attach);
        browser.session = session["sessionId"].as_str().map(String::from);
        for domain in ["Runtime", "Log", "Network", "Page"] {
            browser.call(&format!("{domain}.enable"), &json!({}));
        }
        browser
    }

    /// Opens a file and waits until it has been rendered.
    pub(super) fn go(&mut self, file: &Path) {
        self.navigate(&format!("file://{}", file.display()));
    }

    /// Opens `url`, and allows the page to request other URLs that start with it (ignoring the query string).
    pub(super) fn visit(&mut self, url: &str) {
        self.site = url.split('?').next().unwrap_or(url).into();
        self.navigate(url);
    }

    /// Opens an address as if the user had pasted it. If only its fragment is new, the page stays loaded.
    pub(super) fn navigate(&mut self, url: &str) {
        self.call("Page.navigate", &json!({ "url": url }));
        self.load();
    }

    fn load(&mut self) {
        self.wait_until("document.readyState === 'complete'");
        self.settle();
    }

    /// Clicks an element that navigates to another page, and waits until that page has been rendered.
    pub(super) fn follow(&mut self, selector: &str) {
        self.leave(|browser| browser.press_on(selector));
    }

    /// Goes back to the previous page.
    pub(super) fn back(&mut self) {
        self.leave(|browser| drop(browser.eval("void setTimeout(() => history.back())")));
    }

    /// Loads the current address again.
    pub(super) fn reload(&mut self) {
        self.leave(|browser| drop(browser.eval("void setTimeout(() => location.reload())")));
    }

    /// Calls `go`, and waits until another page has been rendered.
    pub(super) fn leave(&mut self, go: impl FnOnce(&mut Self)) {
        // The next page may have the same address, or come from the browser's cache with an earlier mark.
        let mark = self.calls;
        self.eval(&format!("window.mark = {mark}"));
        go(self);
        self.wait_until(&format!("window.mark !== {mark}"));
        self.load();
    }

    /// Waits until an expression is true on the page.
    #[expect(clippy::disallowed_methods, reason = "the browser runs in real time")]
    pub(super) fn wait_until(&mut self, expression: &str) {
        let since = Instant::now();
        let parameters = json!({ "expression": expression, "returnByValue": true });
        // Retry on errors too, because evaluation fails while the browser is navigating between pages.
        while self
            .try_call("Runtime.evaluate", &parameters)
            .is_none_or(|it| it["result"]["value"] != true)
        {
            assert!(since.elapsed() < TIMEOUT, "still false: {expression}");
            sleep(Duration::from_millis(10));
        }
    }

    /// Lets the page save files in this folder.
    pub(super) fn download_into(&mut self, folder: &Path) {
        self.call(
            "Page.setDownloadBehavior",
            &json!({ "behavior": "allow", "downloadPath": folder }),
        );
    }

    /// Waits until the next frame has been rendered.
    pub(super) fn settle(&mut self) {
        self.eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    }

    /// Evaluates a JavaScript expression on the page.
    pub(super) fn eval(&mut self, expression: &str) -> Value {
        let parameters =
            json!({ "expression": expression, "awaitPromise": true, "returnByValue": true });
        let mut output = self.call("Runtime.evaluate", &parameters);
        assert!(output.get("exceptionDetails").is_none(), "{expression}: {output}");
        output["result"]["value"].take()
    }

    pub(super) fn number(&mut self, expression: &str) -> f64 {
        let value = self.eval(expression);
        value.as_f64().unwrap_or_else(|| panic!("{expression}: {value}"))
    }

    pub(super) fn text(&mut self, expression: &str) -> String {
        let value = self.eval(expression);
        value.as_str().unwrap_or_else(|| panic!("{expression}: {value}")).into()
    }

    /// Returns the text content of each element that matches `selector`.
    pub(super) fn texts(&mut self, selector: &str) -> Value {
        self.eval(&format!(
            "[...document.querySelectorAll({selector:?})].map(it => it.textContent)"
        ))
    }

    /// Returns the name of the view that is currently selected on the page.
    pub(super) fn view(&mut self) -> String {
        self.text("document.querySelector('#views [aria-pressed=true]').textContent")
    }

    pub(super) fn is(&mut self, expression: &str) -> bool {
        self.eval(expression) == json!(true)
    }

    /// Presses a key, such as `ArrowDown` or `v`.
    pub(super) fn key(&mut self, key: &str) {
        self.press_key(key);
        self.settle();
    }

    /// Presses a key, without waiting for the page.
    pub(super) fn press_key(&mut self, key: &str) {
        for kind in ["keyDown", "keyUp"] {
            let mut event = json!({ "type": kind, "key": key });
            // Only a key that produces text submits a form.
            let text = if key == "Enter" { "\r" } else { key };
            if text.len() == 1 && kind == "keyDown" {
                event["text"] = json!(text);
            }
            self.call("Input.dispatchKeyEvent", &event);
        }
    }

    /// Moves the mouse.
    pub(super) fn point(&mut self, x: f64, y: f64) {
        self.mouse("mouseMoved", x, y, "none");
        self.settle();
    }

    pub(super) fn click(&mut self, x: f64, y: f64) {
        self.press(x, y);
        self.settle();
    }

    /// Drags the mouse from one point to another.
    pub(super) fn drag(&mut self, from: (f64, f64), to: (f64, f64)) {
        self.mouse("mousePressed", from.0, from.1, "left");
        self.mouse("mouseMoved", to.0, to.1, "left");
        self.mouse("mouseReleased", to.0, to.1, "left");
        self.settle();
    }

    fn press(&mut self, x: f64, y: f64) {
        self.mouse("mouseMoved", x, y, "none");
        self.mouse("mousePressed", x, y, "left");
        self.mouse("mouseReleased", x, y, "left");
    }

    /// Scrolls an element into view and clicks its centre.
    pub(super) fn click_on(&mut self, selector: &str) {
        self.press_on(selector);
        self.settle();
    }

    fn press_on(&mut self, selector: &str) {
        let middle = format!(
            "(() => {{ const it = document.querySelector({selector:?}); \
             it.scrollIntoView({{ block: 'nearest' }}); const box = it.getBoundingClientRect(); \
             return [box.x + box.width / 2, box.y + box.height / 2]; }})()"
        );
        let at = self.eval(&middle);
        self.press(
            at[0].as_f64().expect("a coordinate is a number"),
            at[1].as_f64().expect("a coordinate is a number"),
        );
    }

    fn mouse(&mut self, kind: &str, x: f64, y: f64, button: &str) {
        let event = json!({ "type": kind, "x": x, "y": y, "button": button, "clickCount": 1 });
        self.call("Input.dispatchMouseEvent", &event);
    }

    /// Scrolls the mouse wheel, optionally with the Control key held down.
    pub(super) fn wheel(&mut self, x: f64, y: f64, by: f64, control: bool) {
        let modifiers = if control { 2 } else { 0 };
        let event = json!({ "type": "mouseWheel", "x": x, "y": y, "deltaX": 0, "deltaY": by,
                            "modifiers": modifiers });
        self.call("Input.dispatchMouseEvent", &event);
        self.settle();
    }

    /// Simulates a touchscreen tap at the given position.
    pub(super) fn tap(&mut self, x: f64, y: f64) {
        let points = json!([{ "x": x, "y": y }]);
        let down = json!({ "type": "touchStart", "touchPoints": points });
        self.call("Input.dispatchTouchEvent", &down);
        let up = json!({ "type": "touchEnd", "touchPoints": [] });
        self.call("Input.dispatchTouchEvent", &up);
        self.settle();
    }

    pub(super) fn size(&mut self, width: u32, height: u32, is_phone: bool) {
        self.screen((width, height), if is_phone { 2.0 } else { 1.0 }, is_phone);
    }

    /// Sets the window size and the device pixel ratio.
    pub(super) fn screen(&mut self, (width, height): (u32, u32), pixels: f64, is_phone: bool) {
        let metrics = json!({ "width": width, "height": height, "mobile": is_phone,
                              "deviceScaleFactor": pixels });
        self.call("Emulation.setDeviceMetricsOverride", &metrics);
        self.call("Emulation.setTouchEmulationEnabled", &json!({ "enabled": is_phone }));
    }

    pub(super) fn hide_scrollbars(&mut self) {
        self.call("Emulation.setScrollbarsHidden", &json!({ "hidden": true }));
    }

    pub(super) fn prefers(&mut self, scheme: &str) {
        let feature = json!([{ "name": "prefers-color-scheme", "value": scheme }]);
        self.call("Emulation.setEmulatedMedia", &json!({ "features": feature }));
        self.settle();
    }

    /// Prints the page to a PDF, encoded in base64.
    pub(super) fn print(&mut self) -> String {
        let output = self.call("Page.printToPDF", &json!({ "printBackground": true }));
        output["data"].as_str().expect("a document").into()
    }

    /// Takes a PNG screenshot of the window.
    pub(super) fn picture(&mut self) -> Vec<u8> {
        self.settle();
        let output = self.call("Page.captureScreenshot", &json!({ "format": "png" }));
        let picture = output["data"].as_str().expect("a picture");
        data_encoding::BASE64.decode(picture.as_bytes()).expect("the screenshot is base64")
    }

    /// Returns the errors that the page has reported since the last call.
    pub(super) fn errors(&mut self) -> Vec<String> {
        self.settle();
        self.errors.drain(..).collect()
    }

    fn call(&mut self, method: &str, parameters: &Value) -> Value {
        self.try_call(method, parameters).unwrap_or_else(|| panic!("{method} failed: {parameters}"))
    }

    /// Calls a DevTools method. Returns `None` if the browser reports an error.
    fn try_call(&mut self, method: &str, parameters: &Value) -> Option<Value> {
        match self.context.clone() {
            Some(context) => self.call_through_bidi(&context, method, parameters),
            None => self.send(method, parameters),
        }
    }

    /// Sends a command of the browser's own protocol, and waits for its result.
    fn send(&mut self, method: &str, parameters: &Value) -> Option<Value> {
        self.calls += 1;
        let mut call = json!({ "id": self.calls, "method": method, "params": parameters });
        if let Some(session) = &self.session {
            call["sessionId"] = json!(session);
        }
        self.socket.send(Message::text(call.to_string())).expect("the browser listens");
        loop {
            let output = self.socket.read().expect("the browser answers in time");
            let Ok(text) = output.to_text() else { continue };
            let Ok(mut output) = serde_json::from_str::<Value>(text) else { continue };
            if output["id"] == json!(self.calls) {
                return output.get("error").is_none().then(|| output["result"].take());
            }
            self.notice(&output);
        }
    }

    fn notice(&mut self, output: &Value) {
        let about = &output["params"];
        match output["method"].as_str() {
            Some("Runtime.exceptionThrown") => {
                self.errors.push_back(about["exceptionDetails"].to_string());
            }
            Some("Runtime.consoleAPICalled") => self.errors.push_back(about["args"].to_string()),
            Some("log.entryAdded") => self.errors.push_back(about["text"].to_string()),
            Some("Log.entryAdded") => self.errors.push_back(about["entry"].to_string()),
            Some("Page.javascriptDialogOpening") => self.errors.push_back(about.to_string()),
            Some("Network.requestWillBeSent") => {
                let url = about["request"]["url"].as_str().unwrap_or_default();
                let is_own = !self.site.is_empty() && url.starts_with(&self.site);
                let is_local =
                    ["file:", "data:", "blob:"].iter().any(|scheme| url.starts_with(scheme));
                if !is_local && !is_own {
                    self.errors.push_back(format!("unexpected request for {url}"));
                }
            }
            _ => {}
        }
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Ignore errors, because the process may already have exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
