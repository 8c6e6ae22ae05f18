# Completion for pdctl; load it with: source <(pdctl completion bash)
_pdctl() {
    local cur=${COMP_WORDS[COMP_CWORD]}
    COMPREPLY=()
    local path= args=0 words= flags= values= skip= connect=() i word name
    for ((i = 1; i < COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if [[ -n $skip ]]; then
            case $skip in
                -u | --pd | --context | --bundle | --tidb | --cacert | --cert | --key) connect+=("$skip" "$word") ;;
            esac
            skip=
            continue
        fi
        case $word in
            @VALUED@) skip=$word ;;
            -*) ;;
            *)
                case "$path $word" in
                    @PATHS@) path+=" $word" ;;
                    *) args=$((args + 1)) ;;
                esac
                # A nested command starts after these words.
                case "$path $args" in
                    ' help 0' | ' watch 1') path= args=0 ;;
                esac
                ;;
        esac
    done
    case $path in
@CASES@
    esac
@GLOBALS@
    if [[ -z $skip && $cur == -* ]]; then
        COMPREPLY=($(compgen -W "$flags" -- "$cur"))
        return
    fi
    [[ -z $skip ]] && ((args == 0)) || words=
    # Until something is typed, dozens of ids would hide the subcommands.
    [[ -z $words || -n $cur || $values != @* ]] || values=
    local -a list
    read -ra list <<<"$values"
    for word in "${list[@]}"; do
        case $word in
            @files)
                compopt -o filenames 2>/dev/null
                while IFS= read -r name; do
                    [[ $name == *[[:cntrl:]]* ]] || COMPREPLY+=("$name")
                done < <(compgen -f -- "$cur")
                ;;
            @*)
                # Keep names from the cluster away from compgen -W, which would expand them.
                while IFS= read -r name; do
                    printf -v name %q "$name"
                    [[ $name != "$cur"* ]] || COMPREPLY+=("$name")
                done < <(pdctl "${connect[@]}" --timeout 1s __names "${word#@}" 2>/dev/null </dev/null)
                ;;
            *) words+=" $word" ;;
        esac
    done
    local earlier=
    [[ $skip != --columns || $cur != *,* ]] || earlier=${cur%,*},
    COMPREPLY+=($(compgen -P "$earlier" -W "$words" -- "${cur:${#earlier}}"))
}
complete -F _pdctl pdctl
