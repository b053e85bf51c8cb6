//! Tests which networks the services of a project are on.

use std::fs;

use sim_compose::Project;

#[test]
fn networks_have_dockers_names_and_decide_whether_ports_are_published() {
    for (keys, networks, is_published) in [
        ("networks: []", "shop_default", true),
        ("networks: [inner]", "shop_inner", false),
        ("networks: [inner, old, outer, named]", "before other outer shop_inner", true),
        ("network_mode: bridge", "bridge", true),
        ("network_mode: none", "", false),
    ] {
        let project = read(keys);
        let service = &project.services[0];
        let names = Vec::from_iter(service.networks.iter().map(|it| it.network.as_str()));
        assert_eq!(names.join(" "), networks);
        assert_eq!(service.published_ports.contains_key(&81), is_published, "{keys}");
        assert_eq!(project.warnings.is_empty(), is_published, "{keys}");
        let ignored = Vec::from_iter(project.not_simulated.iter().map(|it| &it.name));
        assert_eq!(ignored, ["`networks.ipam`", "`networks.driver`"]);
    }
}

fn read(keys: &str) -> Project {
    let text = format!(
        "
name: shop
services: {{a: {{image: i, ports: ['81:80'], {keys}}}}}
networks:
  inner: {{internal: true, driver: bridge, ipam: {{}}}}
  outer: {{external: true}}
  old: {{external: {{name: before}}}}
  named: {{name: other, driver: macvlan, attachable: true}}"
    );
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("compose.yaml");
    fs::write(&file, text).expect("a writable folder");
    Project::read(&file, &[].into()).expect("a valid project")
}
