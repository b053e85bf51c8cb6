//! The names and addresses of services, which all share one network.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, Ipv6Addr};

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::{Diagnostic, Service, keys};

pub(crate) fn read(
    cx: &mut Context,
    root: &Item,
    definition: &Definition,
    service: &mut Service,
) -> Result<(), Diagnostic> {
    service.add_alias(&definition.text("container_name")?.unwrap_or_default());
    let mut addressed_network = None;
    for network in definition.named("networks")? {
        if &*network.key != "default" {
            root.declaration("networks", &network.key, &network.at)?;
        }
        keys::ATTACHMENT.check(cx, &network)?;
        if let Some(aliases) = network.get("aliases") {
            aliases.texts()?.iter().for_each(|alias| service.add_alias(alias));
        }
        let Some(item) = network.get("ipv4_address").filter(|item| item.text() != Ok("")) else {
            continue;
        };
        let address = item.text()?.parse().map_err(|_| item.expected(ADDRESS))?;
        if *addressed_network.get_or_insert_with(|| network.key.clone()) == network.key {
            service.address = Some(address);
        } else {
            cx.ignore(&item.at, "a second `ipv4_address`");
        }
    }
    for entry in definition.named("extra_hosts")? {
        read_host(cx, &entry, &mut service.extra_hosts)?;
    }
    Ok(())
}

pub(crate) fn check_duplicates(
    definitions: &[Definition],
    services: &[Service],
) -> Result<(), Diagnostic> {
    let mut owners = BTreeMap::new();
    for (definition, service) in definitions.iter().zip(services) {
        let claims = [
            ("networks", "address", service.address.map(|address| address.to_string())),
            ("container_name", "container name", definition.text("container_name")?),
        ];
        for (key, kind, value) in claims {
            if let Some((item, value)) = definition.get(key).zip(value)
                && let Some(owner) = owners.insert((key, value.clone()), &service.name)
            {
                let what =
                    format!("`{owner}` and `{}` both have the {kind} `{value}`", service.name);
                return Err(item.at.diagnostic(what, format!("give each service its own {kind}")));
            }
        }
    }
    Ok(())
}

fn read_host(
    cx: &mut Context,
    entry: &Item,
    hosts: &mut Vec<(String, Ipv4Addr)>,
) -> Result<(), Diagnostic> {
    let invalid = || {
        entry.at.diagnostic(
            "invalid entry in `extra_hosts`",
            format!("write `NAME=ADDRESS`, with {ADDRESS}"),
        )
    };
    let (name, addresses) = if entry.is_null() {
        let (name, addresses) = entry.key.split_once(['=', ':']).ok_or_else(invalid)?;
        (name, addresses.split(',').map(String::from).collect())
    } else {
        (&*entry.key, entry.texts()?)
    };
    if name.is_empty() || name.contains(char::is_whitespace) {
        return Err(invalid());
    }
    for address in addresses {
        let address = address.trim_matches(['[', ']']);
        if address == "host-gateway" || address.parse::<Ipv6Addr>().is_ok() {
            cx.ignore(&entry.at, "`extra_hosts` with `host-gateway` or IPv6");
        } else {
            hosts.push((name.into(), address.parse().map_err(|_| invalid())?));
        }
    }
    Ok(())
}

const ADDRESS: &str = "an address such as `10.0.0.2`";
