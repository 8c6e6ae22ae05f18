# The part of scripts/playground that starts and stops members; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154

# Prints the storage backend of member N. Data that was converted decides, and not --storage.
storage_of() {
    local data=$dir/pd$1/data
    if [[ -e $data/log.h2 ]]; then
        echo h2
    elif [[ -d $data/log ]]; then
        echo file
    else
        echo "$storage"
    fi
}

# Starts member N, by default as pd-node: start_member N [pd-server].
start_member() {
    local i=$1 j cluster=''
    for ((j = 1; j <= nodes; j++)); do
        cluster+="${cluster:+,}pd$j=http://127.0.0.1:$(peer_port "$j")"
    done
    local place=() names
    if [[ -n $dc ]]; then
        IFS=',' read -ra names <<<"$dc"
        place=(--enable-local-tso=true --zone "${names[(i - 1) % ${#names[@]}]}")
    fi
    local flags=(--name "pd$i" --data-dir "$dir/pd$i/data"
        --client-urls "http://127.0.0.1:$(client_port "$i")"
        --peer-urls "http://127.0.0.1:$(peer_port "$i")" --initial-cluster "$cluster")
    if [[ ${2:-} == pd-server ]]; then
        start_process "pd$i" "$dir/pd-server" "${flags[@]}"
    else
        start_node "pd$i" "${flags[@]}" --initial-cluster-token playground \
            --storage "$(storage_of "$i")" "${place[@]+"${place[@]}"}"
    fi
}

stop_members() {
    local name running=() pids=() i
    for name in $(member_names); do
        find_pid "$name"
        if [[ -n $pid ]]; then
            kill -TERM "$pid" 2>/dev/null || true
            kill -CONT "$pid" 2>/dev/null || true
            running+=("$name")
            pids+=("$pid")
            # TiDB writes to PD and TiKV while it stops.
            [[ $name != tidb1 ]] || wait_gone "$pid" "$stop_seconds" || true
        else
            rm -f "$dir/$name/pid"
        fi
    done
    for ((i = 0; i < ${#pids[@]}; i++)); do
        if ! wait_gone "${pids[i]}" "$stop_seconds"; then
            say "${running[i]} did not stop within $stop_seconds s, killing pid ${pids[i]}"
            kill -KILL "${pids[i]}" 2>/dev/null || true
            wait_gone "${pids[i]}" 5 || true
        fi
        rm -f "$dir/${running[i]}/pid"
    done
    if ((${#running[@]} > 0)); then
        say "stopped ${running[*]}; the data is kept in $dir"
    else
        say "no member is running in $dir"
    fi
}

# Replaces the data of stopped member N with a copy in another backend: convert_member N BACKEND.
convert_member() {
    local data=$dir/pd$1/data
    [[ -d $data && $(storage_of "$1") != "$2" ]] || return 0
    rm -rf "$data.new" "$data.old"
    "$root/scripts/pd-node" storage convert "$data" --to "$2" --output "$data.new" >>"$dir/pd$1/log" 2>&1 {lock}>&- ||
        fail 1 "playground: cannot convert pd$1, whose data is unchanged; see $dir/pd$1/log"
    mv "$data" "$data.old"
    mv "$data.new" "$data"
    rm -rf "$data.old"
    say "converted the data of pd$1 to $2"
}

# Runs --kill-member, --freeze-member or --start-member.
control_member() {
    local name=pd$member_number
    [[ -r $dir/settings ]] || fail 2 "playground: there is no playground in $dir; start one first"
    ((member_number <= nodes)) || usage_error "there is no $name; the members are pd1 to pd$nodes"
    find_pid "$name"
    if [[ $action != start-member ]]; then
        [[ -n $pid ]] || fail 1 "playground: $name is not running"
        if [[ $action == kill-member ]]; then
            kill -KILL "$pid"
            wait_gone "$pid" "$stop_seconds" || true
        else
            kill -STOP "$pid"
        fi
        say "$([[ $action == kill-member ]] && echo killed || echo froze) $name;" \
            "'$(own_command "--start-member $member_number")' brings it back"
    elif [[ -n $pid ]]; then
        [[ -z $member_storage || $member_storage == "$(storage_of "$member_number")" ]] ||
            fail 1 "playground: $name is running; kill it first to convert its data"
        kill -CONT "$pid"
        say "$name is running"
    else
        find_java playground
        lock_directory
        check_ports "$name"
        [[ -z $member_storage ]] || convert_member "$member_number" "$member_storage"
        start_member "$member_number"
        await_member "$name"
    fi
}

# Waits until a member responds. It may still lack a quorum, if other members are down.
await_member() {
    local end=$((SECONDS + ready_seconds))
    until "$root/scripts/pdctl" -u "127.0.0.1:$(client_port "${1#pd}")" --timeout 2s member status \
        >/dev/null 2>&1 {lock}>&-; do
        find_pid "$1"
        if [[ -z $pid ]] || ((SECONDS >= end)); then
            fail 1 "playground: $1 did not start; see $dir/$1/log"
        fi
        sleep 0.2
    done
    say "started $1 with the $(storage_of "${1#pd}") backend"
}
