//! A browser without a window, as a person would use it: keys, a mouse or a finger, and what is then on
//! the page. Speaks the DevTools protocol.

use std::collections::VecDeque;
use std::io::{BufRead as _, BufReader, Lines};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, ChildStderr, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tungstenite::{Message, WebSocket};

/// One page in a browser of its own.
pub(super) struct Chromium {
    process: Child,
    socket: WebSocket<TcpStream>,
    session: Option<String>,
    calls: u64,
    /// The complaints of the page: exceptions, errors, and requests for anything but files and the site.
    complaints: VecDeque<String>,
    /// The beginning of the addresses that the page may ask for; empty for a file.
    site: String,
    /// Its other output, which is dropped as long as this is open.
    _said: Lines<BufReader<ChildStderr>>,
    _profile: tempfile::TempDir,
}

/// A browser that says nothing for so long is stuck.
const PATIENCE: Duration = Duration::from_secs(60);

impl Chromium {
    /// A browser with this file open, in a window of this size.
    pub(super) fn open(file: &Path, width: u32, height: u32) -> Self {
        let mut browser = Self::start();
        browser.size(width, height, false);
        browser.go(file);
        browser
    }

    /// A browser with an empty page.
    pub(super) fn start() -> Self {
        let program = std::env::var_os("CHROMIUM").unwrap_or_else(|| "chromium".into());
        let profile = tempfile::tempdir().expect("a folder");
        let mut process = Command::new(&program)
            .args(["--headless=new", "--no-sandbox", "--disable-gpu", "--remote-debugging-port=0"])
            .arg(format!("--user-data-dir={}", profile.path().display()))
            .arg("about:blank")
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap_or_else(|error| {
                panic!("no browser {program:?}, CHROMIUM names another: {error}")
            });
        let mut said = BufReader::new(process.stderr.take().expect("it is piped")).lines();
        let address = said
            .find_map(|line| line.ok()?.strip_prefix("DevTools listening on ").map(String::from))
            .expect("the browser says where it listens");
        let host = address.trim_start_matches("ws://").split('/').next().expect("a host");
        let stream = TcpStream::connect(host).expect("it listens");
        stream.set_read_timeout(Some(PATIENCE)).expect("a timeout");
        let (socket, _) = tungstenite::client(&address, stream).expect("it speaks");
        let mut browser = Self {
            process,
            socket,
            session: None,
            calls: 0,
            complaints: VecDeque::new(),
            site: String::new(),
            _said: said,
            _profile: profile,
        };
        let target = browser.call("Target.createTarget", &json!({ "url": "about:blank" }));
        let attach = json!({ "targetId": target["targetId"], "flatten": true });
        let session = browser.call("Target.attachToTarget", &attach);
        browser.session = session["sessionId"].as_str().map(String::from);
        for domain in ["Runtime", "Log", "Network", "Page"] {
            browser.call(&format!("{domain}.enable"), &json!({}));
        }
        browser
    }

    /// Opens a file, and waits until it is drawn.
    pub(super) fn go(&mut self, file: &Path) {
        self.navigate(&format!("file://{}", file.display()));
    }

    /// Opens a page of a server, which may lead to others of that server.
    pub(super) fn visit(&mut self, url: &str) {
        self.site = url.split('?').next().unwrap_or(url).into();
        self.navigate(url);
    }

    fn navigate(&mut self, url: &str) {
        self.call("Page.navigate", &json!({ "url": url }));
        self.load();
    }

    fn load(&mut self) {
        self.wait_until("document.readyState === 'complete'");
        self.settle();
    }

    /// Clicks on an element that leads to another page, and waits until that is drawn.
    pub(super) fn follow(&mut self, selector: &str) {
        self.leave(|browser| browser.press_on(selector));
    }

    /// Goes back to the page before.
    pub(super) fn back(&mut self) {
        self.leave(|browser| drop(browser.eval("history.back()")));
    }

    fn leave(&mut self, go: impl FnOnce(&mut Self)) {
        // A page changes its own fragment before it leaves.
        let address = "location.pathname + location.search";
        let from = self.text(address);
        go(self);
        self.wait_until(&format!("{address} !== {from:?}"));
        self.load();
    }

    /// Waits until an expression is true on the page.
    #[expect(clippy::disallowed_methods, reason = "a browser lives in real time")]
    pub(super) fn wait_until(&mut self, expression: &str) {
        let since = Instant::now();
        let ask = json!({ "expression": expression, "returnByValue": true });
        // While a page is replaced, there is none to ask.
        while self.try_call("Runtime.evaluate", &ask).is_none_or(|it| it["result"]["value"] != true)
        {
            assert!(since.elapsed() < PATIENCE, "still false: {expression}");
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

    /// Waits for the next drawing.
    pub(super) fn settle(&mut self) {
        self.eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
    }

    /// The value of an expression on the page.
    pub(super) fn eval(&mut self, expression: &str) -> Value {
        let ask = json!({ "expression": expression, "awaitPromise": true, "returnByValue": true });
        let mut said = self.call("Runtime.evaluate", &ask);
        assert!(said.get("exceptionDetails").is_none(), "{expression}: {said}");
        said["result"]["value"].take()
    }

    pub(super) fn number(&mut self, expression: &str) -> f64 {
        let value = self.eval(expression);
        value.as_f64().unwrap_or_else(|| panic!("{expression}: {value}"))
    }

    pub(super) fn text(&mut self, expression: &str) -> String {
        let value = self.eval(expression);
        value.as_str().unwrap_or_else(|| panic!("{expression}: {value}")).into()
    }

    /// The texts of all elements that match a selector.
    pub(super) fn texts(&mut self, selector: &str) -> Value {
        self.eval(&format!(
            "[...document.querySelectorAll({selector:?})].map(it => it.textContent)"
        ))
    }

    /// The name of the view that is shown.
    pub(super) fn view(&mut self) -> String {
        self.text("document.querySelector('#views [aria-pressed=true]').textContent")
    }

    pub(super) fn is(&mut self, expression: &str) -> bool {
        self.eval(expression) == json!(true)
    }

    /// Presses a key: `ArrowDown`, `v`.
    pub(super) fn key(&mut self, key: &str) {
        for kind in ["keyDown", "keyUp"] {
            let mut event = json!({ "type": kind, "key": key });
            if key.len() == 1 && kind == "keyDown" {
                event["text"] = json!(key);
            }
            self.call("Input.dispatchKeyEvent", &event);
        }
        self.settle();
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

    /// Clicks in the middle of an element, wherever that is in what can be scrolled.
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
        self.press(at[0].as_f64().expect("a place"), at[1].as_f64().expect("a place"));
    }

    fn mouse(&mut self, kind: &str, x: f64, y: f64, button: &str) {
        let event = json!({ "type": kind, "x": x, "y": y, "button": button, "clickCount": 1 });
        self.call("Input.dispatchMouseEvent", &event);
    }

    /// Turns the wheel, with the Control key or without.
    pub(super) fn wheel(&mut self, x: f64, y: f64, by: f64, control: bool) {
        let modifiers = if control { 2 } else { 0 };
        let event = json!({ "type": "mouseWheel", "x": x, "y": y, "deltaX": 0, "deltaY": by,
                            "modifiers": modifiers });
        self.call("Input.dispatchMouseEvent", &event);
        self.settle();
    }

    /// Taps with a finger.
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

    /// A window of this size, on a screen with so many pixels for one of the page.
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

    /// The page as a printer gets it, in base64.
    pub(super) fn print(&mut self) -> String {
        let said = self.call("Page.printToPDF", &json!({ "printBackground": true }));
        said["data"].as_str().expect("a document").into()
    }

    /// The window as a picture in the format PNG.
    pub(super) fn picture(&mut self) -> Vec<u8> {
        self.settle();
        let said = self.call("Page.captureScreenshot", &json!({ "format": "png" }));
        let picture = said["data"].as_str().expect("a picture");
        data_encoding::BASE64.decode(picture.as_bytes()).expect("it is in base64")
    }

    /// The complaints of the page.
    pub(super) fn complaints(&mut self) -> Vec<String> {
        self.settle();
        self.complaints.drain(..).collect()
    }

    fn call(&mut self, method: &str, parameters: &Value) -> Value {
        self.try_call(method, parameters).unwrap_or_else(|| panic!("{method} failed: {parameters}"))
    }

    /// The same; `None` if the browser refuses it.
    fn try_call(&mut self, method: &str, parameters: &Value) -> Option<Value> {
        self.calls += 1;
        let mut call = json!({ "id": self.calls, "method": method, "params": parameters });
        if let Some(session) = &self.session {
            call["sessionId"] = json!(session);
        }
        self.socket.send(Message::text(call.to_string())).expect("the browser listens");
        loop {
            let said = self.socket.read().expect("the browser answers in time");
            let Ok(text) = said.to_text() else { continue };
            let Ok(mut said) = serde_json::from_str::<Value>(text) else { continue };
            if said["id"] == json!(self.calls) {
                return said.get("error").is_none().then(|| said["result"].take());
            }
            self.notice(&said);
        }
    }

    fn notice(&mut self, said: &Value) {
        let about = &said["params"];
        match said["method"].as_str() {
            Some("Runtime.exceptionThrown") => {
                self.complaints.push_back(about["exceptionDetails"].to_string());
            }
            Some("Runtime.consoleAPICalled") => {
                self.complaints.push_back(about["args"].to_string())
            }
            Some("Log.entryAdded") => self.complaints.push_back(about["entry"].to_string()),
            Some("Page.javascriptDialogOpening") => self.complaints.push_back(about.to_string()),
            Some("Network.requestWillBeSent") => {
                let url = about["request"]["url"].as_str().unwrap_or_default();
                let is_own = !self.site.is_empty() && url.starts_with(&self.site);
                if !url.starts_with("file:") && !url.starts_with("data:") && !is_own {
                    self.complaints.push_back(format!("it asks for {url}"));
                }
            }
            _ => {}
        }
    }
}

impl Drop for Chromium {
    fn drop(&mut self) {
        // Nothing is left to be told if it is gone already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
