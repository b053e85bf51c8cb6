//! Renders the Jinja templates in a server's config.
//!
//! Variables are text, so that `0755` and `False` reach the server as they were written. Jinja treats all non-empty text
//! as true, however, so `true` and `false` also act as booleans wherever a template uses them that way.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, LazyLock};

use minijinja::value::{Object, ObjectRepr, merge_maps};
use minijinja::{Environment, Error, ErrorKind, UndefinedBehavior, Value};
use regex_lite::{Captures, Regex};

/// Renders one node's templates, and tracks which of the user's variables they mention.
pub(super) struct Templates<'a> {
    environment: Environment<'static>,
    context: Value,
    variables: &'a BTreeMap<String, String>,
    used: RefCell<BTreeSet<String>>,
}

impl<'a> Templates<'a> {
    pub(super) fn new(built_in: Value, variables: &'a BTreeMap<String, String>) -> Self {
        let mut environment = Environment::new();
        environment.set_undefined_behavior(UndefinedBehavior::Strict);
        environment.set_keep_trailing_newline(true);
        environment.add_filter("quote", quote);
        let value = |text: &String| match boolean(text) {
            Some(false) => Value::from_object(FalseText(text.clone())),
            _ => Value::from(text),
        };
        let own = variables.iter().map(|(name, text)| (name.as_str(), value(text))).collect();
        Self {
            environment,
            context: merge_maps([built_in, own]),
            variables,
            used: RefCell::default(),
        }
    }

    /// Renders a template. `key` identifies it in error messages.
    pub(super) fn render(&self, key: &str, source: &str) -> Result<String, Error> {
        let names =
            self.environment.template_from_named_str(key, source)?.undeclared_variables(false);
        self.used
            .borrow_mut()
            .extend(names.into_iter().filter(|name| self.variables.contains_key(name)));
        self.environment.render_named_str(key, &self.with_typed_comparisons(source), &self.context)
    }

    /// Returns the variables that the templates so far mention, even in a branch that was not taken.
    pub(super) fn used_variables(&self) -> Vec<String> {
        self.used.borrow().iter().cloned().collect()
    }

    /// Converts each boolean variable that is compared with a literal to the type of that literal. No Jinja value can
    /// equal both `false` and `"false"`, and a mismatch would silently select the wrong branch.
    fn with_typed_comparisons(&self, source: &str) -> String {
        static PATTERNS: LazyLock<[Regex; 3]> = LazyLock::new(|| {
            let (name, literal) = (r"(?<name>[\w.]+)", r#"(?:(?<quote>["'])|\b(?i:true|false)\b)"#);
            let operator = r"\s*(?:==|!=|\b(?:not in|in|is not|is)\b)[\s\[(]*";
            [
                r"(?s)\{\{.*?\}\}|\{%.*?%\}".into(),
                format!("(?<before>){name}(?<after>{operator}{literal})"),
                format!("(?<before>{literal}{operator}){name}(?<after>)"),
            ]
            .map(|pattern: String| Regex::new(&pattern).expect("the pattern is valid"))
        });
        let [tag, name_first, literal_first] = &*PATTERNS;
        let convert = |found: &Captures<'_>| {
            let name = &found["name"];
            if self.variables.get(name).and_then(|text| boolean(text)).is_none() {
                return found[0].to_owned();
            }
            let filter = if found.name("quote").is_some() { "string" } else { "bool" };
            format!("{}({name}|{filter}){}", &found["before"], &found["after"])
        };
        let in_tag = |tag: &Captures<'_>| {
            literal_first
                .replace_all(&name_first.replace_all(&tag[0], convert), convert)
                .into_owned()
        };
        tag.replace_all(source, in_tag).into_owned()
    }
}

fn boolean(text: &str) -> Option<bool> {
    text.to_ascii_lowercase().parse().ok()
}

/// A value that is false in a condition, and is printed as the user spelt it.
#[derive(Debug)]
struct FalseText(String);

impl Object for FalseText {
    fn repr(self: &Arc<Self>) -> ObjectRepr {
        ObjectRepr::Plain
    }

    fn is_true(self: &Arc<Self>) -> bool {
        false
    }

    fn render(self: &Arc<Self>, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The `quote` filter, which makes a value one word of a command line.
fn quote(text: String) -> Result<String, Error> {
    let quoted = shlex::try_quote(&text).map(String::from);
    quoted.map_err(|error| Error::new(ErrorKind::InvalidOperation, error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(source: &str, value: &str) -> Result<String, Error> {
        Templates::new(minijinja::context! {}, &[("x".into(), value.into())].into())
            .render("test", source)
    }

    #[test]
    fn a_boolean_works_as_a_condition_and_as_text() {
        for condition in [
            "x",
            "x == true",
            "x != false",
            "x is true",
            "true == x",
            "x == 'true'",
            "x!=\"false\"",
            "'false' != x",
            "x not in ['false', 'no']",
            "x|upper != 'FALSE'",
        ] {
            let source = format!("{{% if {condition} %}}true{{% else %}}false{{% endif %}}");
            for value in ["true", "false"] {
                assert_eq!(render(&source, value).unwrap(), value, "{condition}");
            }
        }
    }

    #[test]
    fn values_are_printed_as_written() {
        for value in ["false", "False", "true", "0755", "1.10", "no"] {
            assert_eq!(
                render("x == '{{ x }}' {{ '-' ~ x }}", value).unwrap(),
                format!("x == '{value}' -{value}")
            );
        }
    }

    /// Released scenarios can rely on this in a server's configuration. MiniJinja 3 prints single quotes instead.
    #[test]
    fn a_list_of_text_is_printed_as_json() {
        assert_eq!(render("{{ [x, 'b'] }}", "a").unwrap(), r#"["a", "b"]"#);
    }

    #[test]
    fn a_quoted_value_is_one_word() {
        for value in ["it's two", "", "false"] {
            assert_eq!(shlex::split(&render("{{ x | quote }}", value).unwrap()).unwrap(), [value]);
        }
        assert!(render("{{ typo | quote }}", "").is_err());
    }
}
