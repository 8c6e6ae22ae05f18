package org.pdtoolkit.ctl.command.recover;

import java.util.List;
import java.util.Map;

/**
 * What a step asks the operator to do. {@link ActionCommands} turns an action into shell commands.
 * No action deletes data, and each can be repeated.
 */
public sealed interface Action {
    /** Starts a member with its usual configuration; {@code enable} also starts it at boot. */
    record Start(Unit unit, boolean enable) implements Action {}

    /** Stops a member, and keeps it from starting at boot. */
    record Stop(Unit unit) implements Action {}

    /** Shows the end of a member's log. */
    record ReadLog(Unit unit) implements Action {}

    /** Shows the state of all members on a host. */
    record ListUnits(String host) implements Action {}

    /** Writes the inspection of a stopped member's directory to a file for {@code --inspected}. */
    record Inspect(Unit unit, String file) implements Action {}

    /** Moves a stopped member's data out of its directory, at most once for each tag. */
    record SetAside(Unit unit, String tag) implements Action {}

    /** Restarts a member with force-new-cluster, at most once for each tag. */
    record Force(Unit unit, String tag) implements Action {}

    /** Runs {@code storage repair} for a stopped member, against the given client URLs. */
    record Repair(Unit unit, List<String> endpoints) implements Action {}

    /** Saves a snapshot of the member at a client URL, even if it has no quorum. */
    record Save(String words, String endpoint, String file) implements Action {}

    /** Verifies a snapshot file. */
    record CheckBackup(String file) implements Action {}

    /** Restores a snapshot into a member's empty directory. {@code members} has the peer URLs. */
    record Restore(Unit unit, String file, Map<String, List<String>> members, String token)
            implements Action {}

    /** Removes a member that has never started. */
    record RemoveMember(String id) implements Action {}

    /** Makes a running learner a voter. */
    record Promote(Unit unit) implements Action {}

    /** Runs {@code member update --all} against the given client URLs. */
    record UpdateUrls(List<String> endpoints) implements Action {}

    /** Lists the stores of the cluster at the given client URLs. */
    record ListStores(List<String> endpoints) implements Action {}

    /** Runs {@code recover} again. */
    record Rerun(RecoverOptions options) implements Action {}
}
