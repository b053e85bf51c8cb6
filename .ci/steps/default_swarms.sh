# Writes a scenario that is only `swarm: all` for each protocol that standard input names, and lists the files.
write_default_swarms() {
    local name folder=target/swarm-all
    mkdir -p "$folder"
    while read -r name; do
        printf 'protocol: %s\nswarm: all\n' "$name" >"$folder/$name-all.yaml"
        echo "$folder/$name-all.yaml"
    done
}
