//! Follows the advice for the missing images of a compose project.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::Sandbox;

/// Saves an image without layers as Docker's classic store does, which gives one that is pinned no name.
const DOCKER: &str = r#"docker() {
    [ "$1" = save ] || return 0
    case $4 in *@*) tags=null ;; *) tags="[\"$4\"]" ;; esac
    echo '{"os":"linux","architecture":"amd64","rootfs":{"type":"layers","diff_ids":[]}}' >config
    echo "[{\"Config\":\"config\",\"RepoTags\":$tags,\"Layers\":[]}]" >manifest.json
    tar cf "$3" config manifest.json
}"#;

#[test]
fn the_command_that_saves_a_pinned_image_can_be_pasted() {
    let (sandbox, hex) = (Sandbox::new(), "3a".repeat(32));
    let services = format!("a: {{ image: 'app:1@sha256:{hex}' }}, b: {{ image: 'db:2' }}");
    sandbox.write("compose.yaml", &format!("services: {{ {services} }}"));
    sandbox.write("a.yaml", "protocol: linux\nconfig: { compose: compose.yaml }");
    let run = || sandbox.sim(&["run", "a.yaml"]).assert_code(2).err;
    let error = run();
    let (_, command) = error.split_once("run this command:").expect(&error);
    assert!(command.contains(&format!("images/app_sha256_{hex}.tar app@sha256:{hex}")), "{error}");
    sandbox.shell(&format!("{DOCKER}{command}")).assert_code(0);
    assert!(run().contains("give it a `command`"), "{}", run());

    // This is the name that the recipe for CI gives it.
    sandbox.shell(&format!("mv images/app_* images/app_1_sha256_{hex}.tar")).assert_code(0);
    assert!(run().contains("give it a `command`"), "{}", run());
}
