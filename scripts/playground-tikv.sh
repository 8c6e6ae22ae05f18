# The part of scripts/playground that runs the user's tikv-server; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154

tikv_stores_max=9

tikv_port() { printf '%s' $(($(client_port "$1") + 2)); }
tikv_status_port() { printf '%s' $(($(client_port "$1") + 3)); }

# Applies the defaults for --tikv and rejects conflicting options:
# resolve_tikv_settings PATH_IN_SETTINGS.
resolve_tikv_settings() {
    if [[ -z $1 && -e $dir/stores/log ]]; then
        fail 2 "playground: $dir has simulated stores, which TiKV cannot join." \
            "Choose another --dir, or stop the playground and delete the directory."
    fi
    [[ -z $regions ]] || usage_error "--regions is for simulated stores; TiKV starts with one region"
    stores=${stores:-3}
    ((stores >= 1 && stores <= tikv_stores_max)) ||
        usage_error "with --tikv, --stores takes 1 to $tikv_stores_max, got '$stores'"
}

# Makes a variable an absolute path, or exits: check_program tikv|tidb. A name without a slash is
# also searched for in PATH.
check_program() {
    local file=${!1} next="Pass the $1-server binary, for example --$1 ~/bin/$1-server."
    [[ $file == */* || -e $file ]] || file=$(type -P "$file" || printf '%s' "$file")
    [[ -e $file ]] || fail 2 "playground: invalid --$1 '$file': no such file." "$next"
    [[ ! -d $file ]] || fail 2 "playground: invalid --$1 '$file': it is a directory." "$next"
    [[ -x $file ]] || fail 2 "playground: invalid --$1 '$file': the file is not executable." "$next"
    [[ $file == /* ]] || file="$PWD/${file#./}"
    printf -v "$1" %s "$file"
}

# Sets stopped_tikv to the numbers of the stores that are not running.
find_stopped_tikv() {
    local i
    stopped_tikv=()
    for ((i = 1; i <= stores; i++)); do
        find_pid "tikv$i"
        [[ -n $pid ]] || stopped_tikv+=("$i")
    done
}

start_tikv() {
    local i=$1 labels=()
    [[ -z $zones ]] || labels=(--labels "zone=z$(((i - 1) % zones + 1))")
    tikv_command "$tikv" "$dir" "tikv$i" "$(client_urls)" "$(tikv_port "$i")"
    start_process "tikv$i" "${server_command[@]}" "${labels[@]+"${labels[@]}"}"
}

explain_tikv_exit() {
    local name=$1 last
    last=$(tail -n 20 "$dir/$name/log")
    [[ -z $last ]] || printf '%s\n' "$last" >&2
    say "$name ($tikv) has exited; the end of its log is above, the full log is $dir/$name/log"
    if [[ $last == *[Tt]ombstone* ]]; then
        say "PD has removed this store; delete $dir/$name/data to start it as a new, empty store"
    fi
}

# Waits for the stores with these numbers. TiKV opens its status port after registering with PD.
wait_tikv() {
    local begun=$SECONDS next=$((SECONDS + progress_seconds)) i starting
    while ((SECONDS - begun < ready_seconds)); do
        exit_if_interrupted
        starting=''
        for i in "$@"; do
            find_pid "tikv$i"
            if [[ -z $pid ]]; then
                explain_tikv_exit "tikv$i"
                return 1
            fi
            http_status "$(tikv_status_port "$i")" /status
            [[ $status == 200 ]] || starting+=" tikv$i"
        done
        [[ -n $starting ]] || return 0
        if ((SECONDS >= next)); then
            next=$((SECONDS + progress_seconds))
            say "$((SECONDS - begun)) s: TiKV is still starting:$starting"
        fi
        sleep 0.2
    done
    say "TiKV is not ready after $ready_seconds s; still starting:$starting"
    return 1
}

print_tikv_status() {
    local i state
    for ((i = 1; i <= stores; i++)); do
        find_pid "tikv$i"
        state=${pid:+pid $pid}
        printf 'tikv%s  127.0.0.1:%s  status http://127.0.0.1:%s  %s\n' \
            "$i" "$(tikv_port "$i")" "$(tikv_status_port "$i")" "${state:-not running}"
    done
}

# Kills or starts one store: control_tikv stop|start HOW_TO_WATCH.
control_tikv() {
    local wanted=$1 watch=$2 name="tikv$store"
    local shown="$name (127.0.0.1:$(tikv_port "$store"))"
    # The stores of one zone may be restarted at the same time.
    [[ $wanted == stop ]] || lock_directory "$ready_seconds"
    find_pid "$name"
    if [[ $wanted == stop && -z $pid ]]; then
        say "$name is already stopped; --start-store $store restarts it"
    elif [[ $wanted == start && -n $pid ]]; then
        say "$name is already running; --stop-store $store stops it"
    elif [[ $wanted == stop ]]; then
        kill -KILL "$pid"
        wait_gone "$pid" "$stop_seconds" || fail 1 "playground: $name (pid $pid) is still running after kill -9"
        rm -f "$dir/$name/pid"
        say "killed $shown; $watch its leaders moving to other stores"
    else
        print_status >/dev/null ||
            fail 1 "playground: no member is running in $dir; start the playground with --detach first"
        check_program tikv
        check_ports "$name"
        start_tikv "$store"
        wait_tikv "$store" || exit 1
        say "started $shown; $watch leaders moving back to it"
    fi
}
