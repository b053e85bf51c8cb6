//! Translates calls of the DevTools protocol to [WebDriver BiDi](https://w3c.github.io/webdriver-bidi/), which Firefox speaks
//! without a separate driver.

use serde_json::{Value, json};

use super::Browser;

impl Browser {
    /// Takes control of the page that Firefox has opened.
    pub(super) fn open_bidi_session(&mut self) {
        self.call("session.new", &json!({ "capabilities": {} }));
        self.call("session.subscribe", &json!({ "events": ["log.entryAdded"] }));
        let mut tree = self.call("browsingContext.getTree", &json!({}));
        self.context = Some(tree["contexts"][0]["context"].take());
    }

    /// Does what a DevTools method would do, and returns its result in the same form.
    pub(super) fn call_through_bidi(
        &mut self,
        context: &Value,
        method: &str,
        given: &Value,
    ) -> Option<Value> {
        let input = |device: &str, action: Value| {
            let source = json!({ "type": device, "id": device, "actions": [action] });
            ("input.performActions", json!({ "actions": [source] }))
        };
        let (method, mut parameters) = match method {
            "Runtime.evaluate" => return self.evaluate(context, given["expression"].as_str()?),
            "Page.navigate" => {
                ("browsingContext.navigate", json!({ "url": given["url"], "wait": "interactive" }))
            }
            "Emulation.setDeviceMetricsOverride" => {
                let viewport = json!({ "width": given["width"], "height": given["height"] });
                ("browsingContext.setViewport", json!({ "viewport": viewport }))
            }
            "Emulation.setTouchEmulationEnabled" if given["enabled"] == false => {
                return Some(Value::Null);
            }
            "Input.dispatchMouseEvent" => {
                let kind = match given["type"].as_str()? {
                    "mousePressed" => "pointerDown",
                    "mouseReleased" => "pointerUp",
                    _ => "pointerMove",
                };
                input(
                    "pointer",
                    json!({ "type": kind, "x": given["x"], "y": given["y"], "button": 0 }),
                )
            }
            "Input.dispatchKeyEvent" => {
                // WebDriver gives each named key a code point.
                let key = match given["key"].as_str()? {
                    "Enter" => "\u{e006}",
                    "Escape" => "\u{e00c}",
                    "ArrowDown" => "\u{e015}",
                    letter => letter,
                };
                input("key", json!({ "type": given["type"], "value": key }))
            }
            _ => panic!("{method} has no translation for Firefox"),
        };
        parameters["context"] = context.clone();
        self.send(method, &parameters)
    }

    fn evaluate(&mut self, context: &Value, expression: &str) -> Option<Value> {
        let expression =
            format!("Promise.resolve({expression}).then(it => JSON.stringify(it ?? null))");
        let parameters = json!({ "expression": expression, "target": { "context": context }, "awaitPromise": true });
        let output = self.send("script.evaluate", &parameters)?;
        let Some(text) = output["result"]["value"].as_str() else { return Some(output) };
        let value: Value = serde_json::from_str(text).expect("the page has written JSON");
        Some(json!({ "result": { "value": value } }))
    }
}
