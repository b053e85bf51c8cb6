//! Tests that the printed changes are true and complete, by applying their text to the old state.

use sim_core::internal::hash::content;

use super::*;

/// A state of any shape. No two different values are printed alike, so that the text can be parsed again.
#[derive(Clone, PartialEq)]
enum Value {
    Number(u64),
    List(Vec<Self>),
    /// Always contains 0, because an empty set is printed like an empty map.
    Set(BTreeSet<u64>),
    Map(BTreeMap<u64, Self>),
    Wrapper(Box<Self>),
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::List(items) => items.fmt(f),
            Self::Set(members) => members.fmt(f),
            Self::Map(entries) => entries.fmt(f),
            Self::Wrapper(inner) => f.debug_tuple("W").field(inner).finish(),
        }
    }
}

struct Generator(u64);

impl Generator {
    fn below(&mut self, bound: usize) -> usize {
        self.0 += 1;
        usize::try_from(content(&self.0) % bound as u64).unwrap()
    }

    /// There are few numbers, so that lists have duplicates, and some are long, so that values get split.
    fn number(&mut self) -> u64 {
        [1, 2, 3, 40, 5_000_000, 600_000_000, 7_000_000_000][self.below(7)]
    }

    fn value(&mut self, depth: u32) -> Value {
        let count = 0..self.below(6);
        match if depth == 0 { 0 } else { self.below(6) } {
            0 => Value::Number(self.number()),
            1 => Value::Set(count.map(|_| self.number()).chain([0]).collect()),
            2 => Value::Map(count.map(|_| (self.number(), self.value(depth - 1))).collect()),
            3 => Value::Wrapper(self.value(depth - 1).into()),
            _ => Value::List(count.map(|_| self.value(depth - 1)).collect()),
        }
    }

    fn mutate(&mut self, value: &mut Value) {
        match (value, self.below(7)) {
            (Value::List(items), 0) => items.insert(self.below(items.len() + 1), self.value(1)),
            (Value::List(items), choice @ 1..6) if !items.is_empty() => {
                let index = self.below(items.len());
                match choice {
                    1 => drop(items.remove(index)),
                    2 => items.truncate(index),
                    3 => items.swap(0, index),
                    _ => self.mutate(&mut items[index]),
                }
            }
            (Value::Set(members), 0..3) => _ = members.insert(self.number()),
            (Value::Set(members), 3..6) => _ = members.remove(&self.number()),
            (Value::Map(entries), 0..2) => drop(entries.remove(&self.number())),
            (Value::Map(entries), 2..6) => {
                let key = self.number();
                self.mutate(entries.entry(key).or_insert(Value::Number(1)));
            }
            (Value::Wrapper(inner), 0..6) => self.mutate(inner),
            (value, _) => *value = self.value(1),
        }
    }
}

fn eat(text: &mut &str, prefix: &str) -> bool {
    text.strip_prefix(prefix).map(|rest| *text = rest).is_some()
}

fn number(text: &mut &str) -> u64 {
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    *text = rest;
    digits.parse().unwrap()
}

fn items<T>(text: &mut &str, close: &str, item: fn(&mut &str) -> T) -> Vec<T> {
    let mut items = Vec::new();
    while !eat(text, close) {
        eat(text, ", ");
        items.push(item(text));
    }
    items
}

fn parse(text: &mut &str) -> Value {
    if eat(text, "W(") {
        Value::Wrapper(items(text, ")", parse).remove(0).into())
    } else if eat(text, "[") {
        Value::List(items(text, "]", parse))
    } else if eat(text, "{0") {
        Value::Set(items(text, "}", number).into_iter().chain([0]).collect())
    } else if eat(text, "{") {
        let entry = |text: &mut &str| {
            let key = number(text);
            assert!(eat(text, ": "));
            (key, parse(text))
        };
        Value::Map(items(text, "}", entry).into_iter().collect())
    } else {
        Value::Number(number(text))
    }
}

/// Applies the text of a change, and checks the old value that it quotes. `removed` is the number of items that earlier
/// lines have removed from the same list.
fn apply(value: &mut Value, mut line: &str, removed: usize) {
    let line = &mut line;
    if eat(line, &format!(" {value:?} -> ")) {
        *value = parse(line);
        return;
    }
    match value {
        Value::Wrapper(inner) => apply(inner, line, removed),
        // An empty set is printed like an empty map, which therefore represents both.
        Value::Map(entries) if entries.is_empty() && eat(line, " member added: ") => {
            *value = Value::Set([number(line)].into());
        }
        Value::Set(members) if members.len() == 1 && eat(line, " member removed: ") => {
            assert!(members.contains(&number(line)));
            *value = Value::Map(BTreeMap::new());
        }
        Value::Set(members) if eat(line, " member added: ") => {
            assert!(members.insert(number(line)))
        }
        Value::Set(members) if eat(line, " member removed: ") => {
            assert!(members.remove(&number(line)))
        }
        Value::List(list) if eat(line, "[") => {
            let index = usize::try_from(items(line, "]", number)[0]).unwrap();
            if eat(line, " added: ") {
                list.insert(index, parse(line));
            } else if eat(line, " removed: ") {
                assert_eq!(list.remove(index - removed), parse(line));
            } else {
                apply(&mut list[index], line, removed);
            }
        }
        Value::Map(entries) if eat(line, ".") => {
            let key = number(line);
            if eat(line, " added: ") {
                assert_eq!(entries.insert(key, parse(line)), None);
            } else if eat(line, " removed: ") {
                assert_eq!(entries.remove(&key), Some(parse(line)));
            } else {
                apply(entries.get_mut(&key).unwrap(), line, removed);
            }
        }
        _ => panic!("`{line}` does not apply to {value:?}"),
    }
}

fn printed(old: &impl fmt::Debug, new: &impl fmt::Debug) -> Vec<String> {
    changes(&format!("{old:#?}"), &format!("{new:#?}")).iter().map(ToString::to_string).collect()
}

#[test]
fn applying_the_printed_changes_to_the_old_state_gives_the_new_one() {
    let (mut generator, mut applied) = (Generator(0), 0);
    for _ in 0..3_000 {
        let old = generator.value(3);
        let mut new = old.clone();
        (0..=generator.below(4)).for_each(|_| generator.mutate(&mut new));
        let [mut state, new] = [old, new].map(|value| Value::Map([(1, value)].into()));
        let lines = printed(&state, &new);
        // A very long value is abbreviated, and marked as such.
        if lines.iter().any(|line| line.contains('…')) {
            continue;
        }
        for (index, line) in lines.iter().enumerate() {
            let list = |line: &String| {
                Some(line.split_once("] removed: ")?.0.rsplit_once('[')?.0.to_owned())
            };
            let removed = lines[..index].iter().filter(|earlier| list(earlier) == list(line));
            apply(&mut state, &format!(".{line}"), removed.count());
            applied += 1;
        }
        assert_eq!(state, new, "{lines:#?}");
    }
    assert!(applied > 3_000, "only {applied} changes were applied");
}

#[test]
fn only_the_items_that_left_a_list_are_removed() {
    let log = ["first", "second", "third", "fourth"];
    assert_eq!(printed(&log, &&log[..3]), [r#"[3] removed: "fourth""#]);
    assert_eq!(printed(&log, &&log[1..]), [r#"[0] removed: "first""#]);
    let queue = printed(&&log[..3], &&log[1..]);
    assert_eq!(queue, [r#"[0] removed: "first""#, r#"[2] added: "fourth""#]);
    assert_eq!(printed(&[1, 2, 3], &[2, 2, 3]), ["[0] 1 -> 2"]);
}

#[test]
fn every_line_of_a_handwritten_state_is_compared() {
    let [old, new] = [format_args!("term: 1\nvote: A"), format_args!("term: 1\nvote: B")];
    assert_eq!(printed(&old, &new), ["vote A -> B"]);
}
