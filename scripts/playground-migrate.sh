# The part of scripts/playground that moves a cluster of pd-server to pd-node; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317

# Applies the defaults for --from-pd, rejects conflicting options, and makes the path absolute.
resolve_from_pd() {
    [[ -z $tikv$dc && $storage == file ]] || usage_error "--from-pd cannot be used with --tikv, --dc or --storage h2"
    ((nodes >= 2)) || usage_error "--from-pd needs at least 2 members"
    [[ $from_pd == */* || -e $from_pd ]] || from_pd=$(type -P "$from_pd" || printf '%s' "$from_pd")
    [[ -f $from_pd && -x $from_pd ]] || usage_error "invalid --from-pd '$from_pd': expected the pd-server binary"
    [[ $from_pd == /* ]] || from_pd="$PWD/${from_pd#./}"
    ! compgen -G "$dir/pd[1-9]/data" >/dev/null ||
        fail 2 "playground: $dir already has a cluster, and --from-pd starts a new one." \
            "Choose another --dir, or stop the playground and delete the directory."
    stores=${stores:-3}
}

# Runs the script from 'pdctl migrate plan', with local processes in place of ssh and systemd.
run_migration() {
    set -e
    PATH=$root/scripts:$PATH
    pdctl -u "$(client_urls)" migrate plan --unit playground -o raw >"$dir/migrate.sh"
    # shellcheck source=/dev/null
    . "$dir/migrate.sh"
    deployment=playground
    as_root() { bash -c "$2"; }
    check_host() { echo 512 >"$work/heap.$1"; }
    enable_unit() { :; }
    disable_unit() { :; }
    stage() { :; }
    retire() {
        find_pid "${names[$1]}"
        [[ -z $pid ]] || { kill -KILL "$pid" && wait_gone "$pid" "$stop_seconds"; }
        on "$1" host_retire "$(data_of "$1" "$source")" "before-$token"
    }
    start_unit() {
        on "$1" host_activate "$(data_of "$@")" "$3"
        find_pid "${names[$1]}"
        [[ -n $pid ]] || start_member "${names[$1]#pd}" "$2" {migration_lock}>&-
    }
    main move
}

move_from_pd() {
    local code
    say "pd-server serves the cluster; moving it to pd-node"
    # A condition would turn off 'set -e' inside the subshell.
    set +e
    (run_migration)
    code=$?
    set -e
    ((code == 0)) && return
    exit_if_interrupted
    fail 1 "playground: the move has failed; the logs are $dir/pd*/log" "stop:  $(own_command --stop)"
}
