# The release check of scripts/test, which sources this file.
# shellcheck shell=bash disable=SC2034,SC2154

# Has a directory for each part, with its logs, summary and result. Other runs of scripts/test leave it alone.
results=target/release-check

# Sets a variable to the number in the argument -DNAME=N: number_property VARIABLE NAME DEFAULT
number_property() {
    local property value=$3
    for property in "${properties[@]}"; do
        [[ $property != "-D$2="* ]] || value=${property#*=}
    done
    [[ $value =~ ^(0|[1-9][0-9]{0,5})$ ]] || usage_error "invalid -D$2=$value: expected 0 to 999999"
    printf -v "$1" %s "$value"
}

# Prints the checksum and the name of each source, test, script and page.
hash_sources() {
    find pom.xml README.md .mvn man scripts spi storage-* pd-node pdctl \
        \( -name target ! -path '*/src/*' -o -name __pycache__ \) -prune -o -type f -exec sha256sum {} + |
        LC_ALL=C sort
}

# Prints a regular expression for the tests and pages that a part reads: files_of PART
files_of() {
    case $1 in
        simulation) echo '^(spi|storage-[^/]*|pd-node/(raft|schedule|placement|sim))/(.*/)?src/test/' ;;
        # The modules share test classes, also with pd-node/tests.
        integration | fuzz | process | recorded | search) echo '/src/test/' ;;
        guides | real) echo '/src/test/|^man/|[.]md$' ;;
        soak) echo '^$' ;;
    esac
}

# Prints what the result of a part depends on: part_inputs PART
part_inputs() {
    # Every part depends on the product, and none on the pages that record results.
    awk -v own="$(files_of "$1")" '$2 !~ /\/(TESTED|BENCHMARKS|CHANGELOG)[.]md$/ &&
        ($2 !~ /\/src\/test\/|^man\/|[.]md$/ || $2 ~ own)' <<<"$sources" | sha256sum
    echo "$java_build ${properties[*]}"
    [[ $1 != real ]] || env | grep -E '^(TI(KV|DB)_SERVER|PD_SERVERS?|ETCD(UTL)?|TIUP(_CLUSTER)?)=' | sort || true
}

# Prints "passed" or "FAILED" if a part has ended with the present inputs, and otherwise "not run": result_of PART
result_of() {
    if [[ -s $results/$1/result && $(<"$results/$1/inputs") == "$(part_inputs "$1")" ]]; then
        cat "$results/$1/result"
    else
        echo 'not run'
    fi
}

# Each round runs every test tagged "search" on seeds that no other round gets.
search() {
    local round=$search_first deadline=$((SECONDS + 60 * search_minutes))
    while true; do
        echo "search: round $round; repeat it with: scripts/test --release search -Dsearch.first=$round -Dsearch.minutes=0" |
            tee -a "$logs/search.log"
        selection=(-Dtest.groups=search -Dtest.excluded.groups=nothing "-Dtest.slice=$round")
        run_part "search-$round" simulation integration || return 1
        run_part "search-$round-process" process || return 1
        ((SECONDS < deadline)) || return 0
        round=$((round + 1))
    done
}

soak() {
    PD_BENCH_NODE=$root/scripts/pd-node \
        PD_BENCH_CLASS_PATH="$root/pd-node/tests/target/classes:$root/pd-node/tests/target/dist/lib/*" \
        scripts/bench/soak --regions 20000 --minutes "$soak_minutes" --seed "$soak_seed" 2>&1 | tee "$logs/soak.log"
}

run_release_part() {
    case $1 in
        search | soak) "$1" ;;
        fuzz) run_part fuzz ;;
        real)
            selection=(-Dtest.groups=real -Dtest.excluded.groups=nothing -Dtest.timeout=1d -Dtest.process.forks=1)
            run_part real integration process tikv-client guides
            ;;
        *)
            local status=0
            selection=(-Dtest.groups=long '-Dtest.excluded.groups=search,real,timing' -Dtest.timeout=2h)
            run_part "$1" || status=1
            if [[ $1 == guides || $1 == process ]]; then
                # These compare times, so no other test may run beside them.
                selection=(-Dtest.groups=timing -Dtest.excluded.groups=nothing -Dtest.required=false -Dtest.process.forks=1)
                run_part "$1-timing" "$1" || status=1
            fi
            return "$status"
            ;;
    esac
}

# Runs a part and saves its result. That file is written last, so an interrupted part has none: check_part PART
check_part() {
    local saved=$results/$1 result=passed
    rm -rf "$saved"
    mkdir -p "$saved"
    remove_reports
    : >target/missed-tests.txt
    timed "$1" run_release_part "$1" || result=FAILED
    [[ $1 == soak ]] || run_java TestReport | tee "$saved/summary" || result=FAILED
    cp "$logs/$1"*.log target/missed-tests.txt "$saved"
    tail -n 1 "$logs/times" >"$saved/time"
    part_inputs "$1" >"$saved/inputs"
    echo "$result" >"$saved/result"
}

# Prints the results of all parts, also those of earlier runs. Fails if a part of this run has failed.
summarize_release() {
    local part result totals missed=() failed=()
    printf '\nRelease check of %s (logs in %s), with wall time, CPU time and starts of members:\n' "$commit" "$results"
    for part in "${release_parts[@]}"; do
        result=$(result_of "$part")
        if [[ $result == 'not run' ]]; then
            printf '  %-35s%s\n' "$result" "$part"
        else
            totals=$(tail -n 1 "$results/$part/summary" 2>/dev/null || true)
            printf '  %-8s%s\n' "$result" "$(<"$results/$part/time")${totals:+: $totals}"
            mapfile -t -O "${#missed[@]}" missed <"$results/$part/missed-tests.txt"
        fi
        if [[ $result != passed ]]; then
            if selected "$part"; then failed+=("$part"); else missed+=("the part $part: $result"); fi
        fi
    done
    ((${#missed[@]} == 0)) || printf '%s\n' '' 'Not checked:' "${missed[@]/#/  }"
    echo
    if ((${#failed[@]} > 0)); then
        echo "FAILED: ${failed[*]}; scripts/test --release continues with the parts that have not passed"
        return 1
    elif ((${#missed[@]} > 0)); then
        echo 'INCOMPLETE: nothing failed in this run, but the release check lacks the tests under "Not checked"'
    else
        echo 'PASSED: the whole release check'
    fi
}

release_check() {
    local part sources commit search_first search_minutes soak_minutes soak_seed
    number_property search_first search.first $((RANDOM * 30))
    number_property search_minutes search.minutes 20
    number_property soak_minutes soak.minutes 60
    number_property soak_seed soak.seed $((RANDOM + 1))
    sources=$(hash_sources) commit=$(source_commit)
    if ((${#parts[@]} == 0)); then
        for part in "${release_parts[@]}"; do
            if [[ $(result_of "$part") == passed ]]; then echo "$part: passed earlier"; else parts+=("$part"); fi
        done
    fi
    if ((${#parts[@]} > 0)); then
        timed build build || exit_if_failed
        make_archives
    fi
    for part in "${parts[@]}"; do
        check_part "$part"
    done
    summarize_release
}
