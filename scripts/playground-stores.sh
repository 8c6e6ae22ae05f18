# The part of scripts/playground that controls simulated and real stores alike; sourced, never run.
# shellcheck shell=bash disable=SC2034,SC2154

# Makes PD spread replicas over the zones. Runs once, so that a later change by the user stays.
# PD accepts the setting only after a store has bootstrapped the cluster.
set_location_labels() {
    [[ -n $zones && ! -e $dir/zones-set ]] || return 0
    "$root/scripts/pdctl" -u "$(client_urls)" config set location-labels zone >/dev/null {lock}>&- ||
        fail 1 "playground: cannot set location-labels; the members are still running" \
            "retry: $(own_command --detach)"
    : >"$dir/zones-set"
}

# Checks --workload against the stores and the workload of an earlier run, which set the keys.
resolve_workload() {
    [[ $1 == 0 || ${workload:-uniform} == "$2" ]] ||
        fail 2 "playground: the stores of $dir were created with --workload $2, not $workload." \
            "Omit the option, choose another --dir, or stop the playground and delete the directory."
    [[ $workload == tidb ]] || return 0
    [[ $stores != 0 && -z $tikv ]] || usage_error "--workload tidb needs simulated stores; add --stores 3"
    # A multiple of 20 puts region boundaries at the start of each table and index.
    regions=${regions:-40}
}

# Samples the load every 5 s instead of every minute, so that 'pdctl hot map' fills quickly. Runs once.
set_heat_interval() {
    [[ ($workload == tidb || -n $tidb) && ! -e $dir/heat-set ]] || return 0
    "$root/scripts/pdctl" -u "$(client_urls)" config set hot-regions-write-interval 5s >/dev/null {lock}>&- ||
        fail 1 "playground: cannot set hot-regions-write-interval; the members are still running" \
            "retry: $(own_command --detach)"
    : >"$dir/heat-set"
}

# Replaces an address in store with the number of that store.
resolve_store_address() {
    local i address
    for ((i = 1; i <= stores + tiflash; i++)); do
        address=simulated-store-$i:20160
        [[ -z $tikv ]] || address=127.0.0.1:$(tikv_port "$i")
        [[ $store != "$address" ]] || store=$i
    done
}

# Stops, starts or restarts one store, and prints the command that shows the effect.
control_store() {
    resolve_store_address
    local file="$dir/stores/store-$store.stopped" wanted=${action%-store}
    find_pid stores
    [[ -n $pid || -n $tikv ]] ||
        fail 1 "playground: no stores are running in $dir; start them with --stores N or --tikv PATH"
    if [[ $store == *:* ]] || ((store < 1 || store > stores + tiflash)); then
        fail 2 "playground: there is no store $store; the stores of $dir are 1 to $((stores + tiflash))"
    fi
    local watch
    watch="'$(command_path pdctl) -u http://127.0.0.1:$base_port watch 2 store' shows"
    if [[ -n $tikv ]]; then
        [[ $wanted == start ]] || control_tikv stop "$watch"
        [[ $wanted == stop ]] || control_tikv start "$watch"
        return
    fi
    # The name that 'pdctl store' shows for this store.
    local name="simulated-store-$store"
    if [[ $wanted == stop && -e $file ]]; then
        say "$name is already stopped; --start-store $store restarts it"
    elif [[ $wanted == start && ! -e $file ]]; then
        say "$name is already running; --stop-store $store stops it"
    elif [[ $wanted == stop ]]; then
        : >"$file"
        # The simulator polls, and would miss a stop that --start-store undoes at once.
        : >"${file%.stopped}.restart"
        say "$name has stopped; $watch its leaders moving to other stores"
    elif [[ $wanted == restart ]]; then
        : >"${file%.stopped}.restart"
        rm -f "$file"
        say "$name is restarting"
    else
        rm -f "$file"
        say "$name is restarting; $watch leaders moving back to it"
    fi
}
