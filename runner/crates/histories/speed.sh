#!/usr/bin/env bash
# Generates histories in a folder, and reports the single-threaded CPU time of `sim check` on each.
#
#     runner/crates/histories/speed.sh /tmp/histories
#
# SIM is the binary to test (default: `sim`), and OPERATIONS sets the length of the long histories. The programs run
# alternately, and the fastest of ROUNDS runs is reported. Set AWDIT or PORCUPINE to compare those checkers too. AWDIT is
# called with a file and a level, and PORCUPINE with files.
set -euo pipefail
folder=$1
sim=${SIM:-sim}
operations=${OPERATIONS:-1000000}
rounds=${ROUNDS:-5}
mkdir -p "$folder"

# 50 clients read and write registers, of which a hundred are in use at a time. An operation takes effect as it returns.
awk -v operations="$operations" 'BEGIN {
    srand(1)
    while (invoked < operations) {
        client = int(rand() * 50)
        if (!(client in called)) {
            key[client] = int(invoked / 2000) + int(rand() * 100)
            called[client] = rand() < 0.5 ? "read" : "write"
            given[client] = called[client] == "read" ? "nil" : ++value
            type = "invoke"; told = given[client]; invoked++
        } else {
            type = "ok"
            if (called[client] == "write") held[key[client]] = given[client]
            told = key[client] in held ? held[key[client]] : "nil"
        }
        printf "{:process %d, :type :%s, :f :%s, :value [%d %s]}\n", client, type, called[client], key[client], told
        if (type == "ok") delete called[client]
    }
}' > "$folder/registers.edn"

# 50 sessions run transactions of up to eight accesses, one after another.
awk -v operations="$operations" 'BEGIN {
    srand(2)
    for (transaction = 0; accesses < operations; transaction++) {
        session = int(rand() * 50)
        split("", written)
        for (left = 1 + int(rand() * 8); left > 0; left--) {
            key = int(transaction / 100) + int(rand() * 20)
            if (key in written) continue
            if (rand() < 0.5) {
                printf "r(%d,%d,%d,%d)\n", key, held[key], session, transaction
            } else {
                held[key] = ++value; written[key]
                printf "w(%d,%d,%d,%d)\n", key, value, session, transaction
            }
            accesses++
        }
    }
}' > "$folder/transactions.plume"

# 50 clients get, put and append 1,000 strings. An operation takes effect between its invocation and its return.
awk -v operations="$((operations / 10))" 'BEGIN {
    srand(3)
    while (ended < operations) {
        client = int(rand() * 50)
        if (stage[client] == 0) {
            if (invoked == operations) continue
            draw = rand(); invoked++
            called[client] = draw < 0.5 ? "get" : draw < 0.6 ? "put" : "append"
            key[client] = int(rand() * 1000)
            text = sprintf("x %d %d y", client, invoked)
            told[client] = called[client] == "get" ? "nil" : "\"" text "\""
            given[client] = text
        } else if (stage[client] == 1) {
            if (called[client] == "put") held[key[client]] = given[client]
            if (called[client] == "append") held[key[client]] = held[key[client]] given[client]
            if (called[client] == "get") told[client] = "\"" held[key[client]] "\""
        } else ended++
        type = stage[client] ? "ok" : "invoke"
        what = sprintf(":f :%s, :key \"%d\", :value %s", called[client], key[client], told[client])
        if (stage[client] != 1) printf "{:process %d, :type :%s, %s}\n", client, type, what
        stage[client] = (stage[client] + 1) % 3
    }
}' > "$folder/texts.edn"

# A hundred logs in the style of Jepsen's etcd tests: five clients read, write and compare-and-set a register. A client
# continues as a new process after a timeout. Every second log has stale reads.
mkdir -p "$folder/etcd"
for seed in {1..100}; do
    awk -v seed="$seed" 'function line(type, value) {
        printf "INFO  jepsen.util - %d\t:%s\t:%s\t%s\n", process[client], type, called[client], value
    }
    function effect() {
        if (called[client] == "read") { found[client] = seed % 2 && rand() < 0.1 ? before : held; return "ok" }
        if (called[client] == "cas" && held != one[client]) return "fail"
        before = held; held = called[client] == "cas" ? two[client] : one[client]
        return "ok"
    }
    BEGIN {
        srand(seed); held = before = "nil"
        for (client = 0; client < 5; client++) process[client] = client
        while (invoked < 90) {
            client = int(rand() * 5)
            if (stage[client] == 0) {
                draw = int(rand() * 3); one[client] = int(rand() * 5); two[client] = int(rand() * 5); invoked++
                called[client] = draw == 0 ? "read" : draw == 1 ? "write" : "cas"
                found[client] = draw == 0 ? "nil" : draw == 1 ? one[client] : "[" one[client] " " two[client] "]"
                line("invoke", found[client])
            } else if (stage[client] == 1 && called[client] != "read" && rand() < 0.15) {
                if (rand() < 0.5) effect()
                line("info", ":timed-out"); process[client] += 5; stage[client] = 0
                continue
            } else if (stage[client] == 1) result[client] = effect()
            else line(result[client], found[client])
            stage[client] = (stage[client] + 1) % 3
        }
    }' > "$folder/etcd/$seed.log"
done

# Prints the best CPU time of `sim` on the given files, and of the other checker if there is one.
TIMEFORMAT=%U
least() { # name, other program with its arguments or nothing, -- arguments of sim
    local name=$1 other=() times others
    shift
    while [ "$1" != -- ]; do other+=("$1"); shift; done
    shift
    for ((round = 0; round < rounds; round++)); do
        times+=$({ time "$sim" check "$@" > /dev/null 2>&1 || true; } 2>&1)$'\n'
        [ ${#other[@]} = 0 ] || others+=$({ time "${other[@]}" > /dev/null 2>&1 || true; } 2>&1)$'\n'
    done
    printf '%-28s %s s  %s\n' "$name" "$(sort -n <<< "${times%$'\n'}" | head -1)" \
        "$([ ${#other[@]} = 0 ] || echo "other: $(sort -n <<< "${others%$'\n'}" | head -1) s")"
}
least etcd ${PORCUPINE:+"$PORCUPINE" "$folder"/etcd/*.log} -- "$folder"/etcd/*.log
least texts ${PORCUPINE:+"$PORCUPINE" "$folder/texts.edn"} -- "$folder/texts.edn"
least registers ${PORCUPINE:+"$PORCUPINE" "$folder/registers.edn"} -- "$folder/registers.edn"
for level in read-committed read-atomic causal; do
    least "$level" ${AWDIT:+"$AWDIT" "$folder/transactions.plume" "$level"} \
        -- "$folder/transactions.plume" --consistency "$level"
done
for level in serializable strong-session-serializable; do
    least "$level" -- "$folder/transactions.plume" --consistency "$level"
done
