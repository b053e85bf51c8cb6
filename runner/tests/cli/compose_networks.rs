//! Tests the names and the reachability that the networks of a compose project give its services.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::containers::{expect, project};
use super::sandbox::Sandbox;

/// Exits with 0 if the address refuses a connection, with 1 if nothing replies, and otherwise with 2.
const KNOCK: &str = "
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <unistd.h>
static void silent(int signal) { _exit(1); }
int main(int count, char **arguments) {
    struct sockaddr_in to = { AF_INET, htons(9), { inet_addr(arguments[1]) } };
    signal(SIGALRM, silent);
    alarm(1);
    connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *)&to, sizeof to);
    return errno == ECONNREFUSED ? 0 : 2;
}";

/// The addresses of the services are 10.0.0.1 and so on, in this order.
const PROJECT: &str = "
name: shop
x-usual: &usual { image: tools, command: sleep 999 }
services:
  db: { <<: *usual, networks: { back: { aliases: [store, pool] } } }
  app: { <<: *usual, networks: { back: { aliases: [inner] }, front: }, links: ['db:sql'] }
  web: { <<: *usual, networks: { same: { aliases: [pool] } } }
  plain: *usual
  alone: { <<: *usual, network_mode: none }
  old: { <<: *usual, network_mode: bridge }
  older: { <<: *usual, network_mode: bridge }
networks:
  back: { internal: true }
  front: { name: outer, driver: bridge }
  same: { name: outer }
";

const HELPERS: &str = r#"set -ex
is() { test "$(getent ahostsv4 $1 | while read a b; do [ "$b" != DGRAM ] || echo $a; done)" = "$2"; }
unknown() { for name; do is $name ""; done; }
silent() { for n; do code=0; knock 10.0.0.$n || code=$?; test $code = 1; done; }
"#;

fn check(sandbox: &Sandbox, service: &str, script: &str, (code, part): (i32, &str)) {
    sandbox.write("images/tools/check", &format!("{HELPERS}{script}"));
    let test = format!("config.tests.finally_a={{ on: {service}, run: sh /check }}");
    expect(sandbox, &[&test, "config.test_timeout=60s"], code, part);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn services_only_see_each_other_on_a_shared_network_under_ptrace() {
    let sandbox = &project("");
    sandbox.write("compose.yaml", PROJECT);
    sandbox.write("knock.c", KNOCK);
    sandbox.shell("cc knock.c -o images/tools/bin/knock").assert_code(0);
    for (service, script) in [
        (
            "app",
            "for n in db store sql db.shop_back shop-db-1; do is $n 10.0.0.1; done; \
             is pool 10.0.0.3; knock 10.0.0.1; knock 10.0.0.3; unknown db.outer plain",
        ),
        (
            "web",
            "is app.outer 10.0.0.2; knock 10.0.0.2; unknown db inner sql plain; silent 1 4 5 6",
        ),
        ("db", "is inner 10.0.0.2; is pool 10.0.0.1; unknown sql web; silent 3"),
        ("alone", "knock 127.0.0.1; unknown plain; silent 4"),
        ("old", "knock 10.0.0.7; unknown older; silent 4"),
    ] {
        check(sandbox, service, script, (0, "PASSED"));
    }
    check(sandbox, "web", "is db 10.0.0.1", (1, "finally_a on web failed"));
}
