package org.pdtoolkit.ctl.model;

/**
 * A running member with damaged storage whose history has no quorum. Its memory may hold data that
 * exists nowhere else, so no advice may end its process before a snapshot of it is saved.
 *
 * @param address the client URL at which the member responds. A snapshot must come from there,
 *     because the other addresses may serve another cluster.
 * @param index the index of the last log entry that a snapshot of the member contains
 * @param damage why the member has left the cluster
 */
public record OnlyCopy(String name, String address, long index, String damage, boolean encrypted) {
    /** Returns the words of the pdctl command that saves the copy, without the file. */
    public String saveCommand() {
        return "snapshot save --allow-stale" + (encrypted ? " --plaintext" : "");
    }

    /** Returns a name for the snapshot, which replaces no snapshot with other data. */
    public String file() {
        return "rescued-" + name.replaceAll("[^\\w.-]", "_") + "-" + index + ".snapshot";
    }
}
