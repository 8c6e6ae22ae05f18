package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Handles the commands that users know from other tools. A guess that is not a list only gets a
 * hint.
 */
final class Guesses {
    /** The commands that list without a subcommand, and have none named "list". */
    static final Set<String> LISTS =
            Set.of(
                    "store",
                    "region",
                    "label",
                    "audit",
                    "certs",
                    "context",
                    "events",
                    "health",
                    "service-gc-safepoint");

    private Guesses() {}

    /**
     * Drops the {@code list} of {@code store list} and the like.
     *
     * @throws CtlException with the right command, if the line is another likely guess
     */
    static String[] resolve(String[] words) {
        int noun = CommandTree.firstWord(words);
        if (noun < 0) {
            return words;
        }
        int verb =
                noun + 1 + CommandTree.firstWord(Arrays.copyOfRange(words, noun + 1, words.length));
        if (verb > noun + 1 && isValue(words[noun], words[verb - 1])) {
            return words;
        }
        if (verb > noun && words[verb].equals("list") && LISTS.contains(words[noun])) {
            List<String> rest = new ArrayList<>(Arrays.asList(words));
            rest.remove(verb);
            return rest.toArray(new String[0]);
        }
        reject(words[noun]);
        if (verb > noun) {
            reject(words[noun].concat(" ").concat(words[verb]));
        }
        return words;
    }

    /**
     * Returns whether the word before a possible verb is a flag of the command that has a value.
     */
    private static boolean isValue(String noun, String before) {
        CommandNode command = CommandTree.topLevel(noun);
        CommandNode.Flag flag = command == null ? null : command.flag(before);
        return flag != null && flag.label() != null;
    }

    private static void reject(String typed) {
        String hint =
                switch (typed) {
                    case "backup" -> "'pdctl snapshot save FILE' saves a backup";
                    case "restore", "snapshot restore" ->
                            "'pd-node snapshot restore' restores a stopped member;"
                                    + " without a quorum, start with 'pdctl recover'";
                    case "member remove", "member rm" ->
                            "'pdctl member delete name NAME' removes a member";
                    case "store drain", "store remove", "store rm", "store offline" ->
                            "'pdctl store delete ID' drains a store for good; before a"
                                    + " restart, use 'pdctl store maintenance begin ID'";
                    case "store evict", "store evict-leader", "store evict-leaders" ->
                            "'pdctl scheduler add evict-leader-scheduler ID' moves a store's"
                                    + " leaders away; before a restart, use"
                                    + " 'pdctl store maintenance begin ID'";
                    case "region move", "region transfer" ->
                            "'pdctl operator add transfer-peer REGION FROM TO' moves a replica,"
                                    + " and 'pdctl operator add transfer-leader REGION STORE'"
                                    + " the leader";
                    case "placement",
                            "policy",
                            "pin",
                            "config placement",
                            "config policy",
                            "region pin",
                            "store pin" ->
                            "TiDB's placement policies keep a table in a zone: CREATE PLACEMENT"
                                    + " POLICY p LEADER_CONSTRAINTS=\"[+zone=z1]\"; ALTER"
                                    + " TABLE t PLACEMENT POLICY=p; see 'pdctl help placement'";
                    case "config default", "config defaults", "config changed", "config unset" ->
                            "'pdctl config show changed' lists the settings that differ from their"
                                    + " defaults, and 'pdctl config reset KEY' restores one";
                    default -> null;
                };
        if (hint != null) {
            throw CtlException.usage("unknown command '" + typed + "'", hint);
        }
    }
}
