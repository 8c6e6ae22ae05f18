# Completion for pdctl; save it as ~/.config/fish/completions/pdctl.fish
function __pdctl
    set -l path ''
    set -l args 0
    set -l skip ''
    set -l connect
    set -l before (commandline -opc)
    for word in $before[2..-1]
        if test -n "$skip"
            contains -- $skip -u --pd --context --bundle --cacert --cert --key; and set -a connect $skip $word
            set skip ''
            continue
        end
        switch $word
            case @VALUED@
                set skip $word
            case '-*'
            case '*'
                switch "$path $word"
                    case @PATHS@
                        set path "$path $word"
                    case '*'
                        set args (math $args + 1)
                end
                # A nested command starts after these words.
                switch "$path $args"
                    case ' help 0' ' watch 1'
                        set path ''
                        set args 0
                end
        end
    end
    set -l words
    set -l flags
    set -l values
    switch $path
@CASES@
    end
@GLOBALS@
    if test -z "$skip"; and string match -q -- '-*' (commandline -ct)
        printf '%s\n' $flags
        return
    end
    if test -z "$skip"; and test $args -eq 0
        set -q words[1]; and printf '%s\n' $words
        # Until something is typed, dozens of ids would hide the subcommands.
        if set -q words[1]; and not string length -q -- (commandline -ct)
            set values (string match -v -- '@*' $values)
        end
    end
    if test "$skip" = --columns
        set -l earlier (string replace -r -- '[^,]*$' '' (commandline -ct))
        set values "$earlier"$values
    end
    for value in $values
        switch $value
            case @files
                __fish_complete_path (commandline -ct)
            case '@*'
                pdctl $connect --timeout 1s __names (string sub -s 2 -- $value) 2>/dev/null </dev/null
            case '*'
                printf '%s\n' $value
        end
    end
end
complete -c pdctl -f -a '(__pdctl)'
