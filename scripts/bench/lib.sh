# Functions shared by the benchmarks. Source this file; do not run it.
# shellcheck shell=bash disable=SC2034
# shellcheck source-path=SCRIPTDIR source=../lib.sh
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../lib.sh"

# The benchmark programs share the cores with the servers, and the optimising compiler would take one.
bench_flags=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1)

# The launcher to measure. PD_BENCH_NODE names another one, such as bin/pd-node of an unpacked archive.
node_program=${PD_BENCH_NODE:-$root/scripts/pd-node}
server_tls=() client_tls=()

say() { printf 'bench: %s\n' "$*" >&2; }
usage_error() { fail 2 "scripts/bench/${0##*/}: $1; see --help"; }
check_number() { [[ $2 =~ ^[1-9][0-9]{0,8}$ ]] || usage_error "$1 takes a number, got '$2'"; }

# Sets VARIABLE to an executable file, or exits: find_program VARIABLE NAME OPTION
find_program() {
    local found=${!1:-$(command -v "$2" || true)}
    [[ -n $found && -x $found ]] || usage_error "$2 not found; pass $3 FILE"
    printf -v "$1" %s "$found"
}

# Prints the comment at the top of the running script.
print_help() { sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; }

# Builds the checkout's pd-node, or checks the one that is measured instead.
build_node() {
    [[ -n ${PD_BENCH_NODE:-} ]] || "$root/scripts/build"
    [[ -f $node_program && -x $node_program ]] || usage_error "PD_BENCH_NODE: $node_program is not an executable file"
}

# Creates certificates for loopback, and sets the flags server_tls and client_tls: create_certificates DIR
create_certificates() {
    rm -rf "$1"
    "$node_program" certs init "$1" --member server=127.0.0.1 --client client >/dev/null
    server_tls=(--cacert "$1/ca.pem" --cert "$1/server.pem" --key "$1/server-key.pem")
    client_tls=(--cacert "$1/ca.pem" --cert "$1/client.pem" --key "$1/client-key.pem")
}

# Prints the major version of the Java that the measured pd-node runs on.
node_java() { "$node_program" --version | sed -n 's/^Java: \([0-9]*\).*/\1/p'; }

# Builds a module and its dependencies: build_module DIRECTORY [MAVEN_OPTION...]
build_module() {
    say "building $1; the first build takes several minutes"
    (cd "$root" && mvn --quiet --batch-mode -pl "$@" -am package -DskipTests >&2) ||
        fail 1 "bench: Maven failed; see its output above"
}

# Builds the benchmark programs in pd-node/tests, and sets bench_class_path. If PD_BENCH_CLASS_PATH is
# set, it is used instead and nothing is built.
build_bench() {
    bench_class_path=${PD_BENCH_CLASS_PATH:-${bench_class_path:-}}
    [[ -z $bench_class_path ]] || return 0
    build_module pd-node/tests
    bench_class_path="$root/pd-node/tests/target/classes:$root/pd-node/tests/target/dist/lib/*"
}

# Runs a class of org.pdtoolkit.tests.bench in the root of the checkout: run_bench CLASS ARGUMENT...
run_bench() {
    find_java bench
    build_bench
    (cd "$root" && exec "$java" "${bench_flags[@]}" -cp "$bench_class_path" "org.pdtoolkit.tests.bench.$1" "${@:2}")
}

# Passes one measurement to scripts/bench/report, if that is running: report_sample MEASURE SYSTEM VALUE
report_sample() { [[ -z ${PD_BENCH_SAMPLES:-} ]] || printf '%s\t%s\t%s\n' "$@" >>"$PD_BENCH_SAMPLES"; }
