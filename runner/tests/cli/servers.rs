//! The starters of `sim new --server`. No server needs to be installed.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::place::Place;

#[test]
fn a_starter_is_valid_and_names_the_package_of_a_missing_server() {
    let packages = [
        ("etcd", "etcd-server"),
        ("nats", "nats-server"),
        ("postgres", "postgresql"),
        ("redis", "redis-server"),
    ];
    for (server, package) in packages {
        let place = Place::new();
        place.sim(&["new", "test", "--server", server]).ends_with(0);
        assert!(place.at("test/adapter.py").exists() && place.at("test/client.py").exists());
        let error =
            place.sim(&["run", "test/swarm.yaml", "--set=config.command=absent"]).ends_with(2).err;
        assert_eq!(error.matches("help: ").count(), 1, "{error}");
        assert!(error.contains(&format!("help: install the package {package}")), "{error}");
    }
}

#[test]
fn an_unknown_server_is_refused() {
    let place = Place::new();
    let error = place.sim(&["new", "test", "--server", "mysql"]).ends_with(2).err;
    assert!(
        error.contains("there is no starter for `mysql`") && !place.at("test").exists(),
        "{error}"
    );
}
