use sim_core::internal::rng::RngKey;
use sim_core::report::PropertyResult;

use super::*;
use crate::testing::{request, sequential_history};

fn draw<Q, R>(table: &OperationTable<Q, Q, R>, kind: usize) -> Q {
    let limits = ArgumentLimits { keys: 1, nodes: 3 };
    (table.draw)(kind, limits, request(1), &mut RngKey::new(1).draw())
}

#[test]
fn without_lists_the_store_cannot_be_told_from_the_released_one() {
    fn appearance(value: &(impl Hash + fmt::Debug)) -> (u64, String) {
        (content(value), format!("{value:?} {value:#?}"))
    }
    let (mut store, mut released) = (Store::default(), Kv::default());
    for kind in 0..kv::OPERATIONS.names.len() {
        let (new, old) = (draw(&OPERATIONS, kind), draw(&kv::OPERATIONS, kind));
        assert_eq!(
            appearance(&(new, store.apply(&new), &store)),
            appearance(&(old, released.apply(&old), &released))
        );
    }
    assert_eq!(size_of::<(Command, Output)>(), size_of::<(kv::Command, kv::Output)>());
    assert!(OPERATIONS_WITH_ADMIN.names.starts_with(crate::request::OPERATIONS.names));
    assert_eq!([OPERATIONS.usual(), OPERATIONS_WITH_ADMIN.usual()], [kv::OPERATIONS.usual(); 2]);
}

#[test]
fn requests_and_replies_are_parsed_as_they_are_printed() {
    let mut store = Store::default();
    for (kind, name) in OPERATIONS.names.iter().enumerate() {
        let command = draw(&OPERATIONS, kind);
        let (text, output) = (format!("{command:?}"), store.apply(&command));
        assert!(text.starts_with(name), "{text}");
        assert_eq!((OPERATIONS.parse)(&text, &|_| None), Ok(command));
        assert_eq!((OPERATIONS.parse_reply)(&format!("{output:?}")), Ok(output));
    }
    for (kind, name) in OPERATIONS_WITH_ADMIN.names.iter().enumerate() {
        assert!(format!("{:?}", draw(&OPERATIONS_WITH_ADMIN, kind)).starts_with(name), "{name}");
    }
}

#[test]
fn a_register_and_a_list_with_the_same_key_are_read_back_separately() {
    let parse = |text| (OPERATIONS.parse)(text, &|_| None).expect(text);
    for (write, read) in [("put x 1", "get x"), ("append x 1", "read x")] {
        let generic = (OPERATIONS.reading)(request(1), &parse(write), None).expect(write);
        assert_eq!(read_request(&DataAccess::all_of(generic)[0].object), Some(parse(read)));
    }
}

#[test]
fn both_parts_of_a_mixed_history_are_checked() {
    for (reads, holds) in [
        ("get x => 1; read x => [2]", true),
        ("get x => absent; read x => [2]", false),
        ("get x => 1; read x => []", false),
        ("get x => [2]", false),
        ("read x => 1", false),
    ] {
        let script = format!("append x 2 => [2]; put x 1 => done; {reads}");
        let (mut checker, history) = (Store::checker(), sequential_history(&OPERATIONS, &script));
        let with_admin = sequential_history(&OPERATIONS_WITH_ADMIN, &script);
        for result in [
            checker.check(&history, CheckLimits::default()),
            Store::checker_with_admin().check(&with_admin, CheckLimits::default()),
        ] {
            match (result, holds) {
                (PropertyResult::Held, true) | (PropertyResult::Violated(_), false) => {}
                (result, _) => panic!("{script}: {result:?}"),
            }
        }
        assert!(!holds || checker.verified(&history).is_some_and(|it| it.observed_writes == 2));
    }
}
