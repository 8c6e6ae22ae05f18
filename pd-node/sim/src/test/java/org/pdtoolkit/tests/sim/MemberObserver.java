package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;

/** Receives the disk writes, messages and exits of all members, to check invariants on them. */
interface MemberObserver {
    /** Called when a starting member has opened its log. */
    default void onOpened(Node node, LogStore log) {}

    /** Called when a member has loaded its data, before it contacts its peers. */
    default void onStart(Node node) {}

    default void onEnd(Node node) {}

    /** Returns whether the files of the running member were deleted. */
    default boolean hasLostFiles(Node node) {
        return false;
    }

    /** Returns whether the member may exit with this failure although its disk is sound. */
    boolean mayExit(Node node, Throwable failure);

    /** Called before a member writes entries to its log. */
    default void onOverwrite(Node node, LogStore log, List<LogRecord> entries) {}

    /** Called after a member has durably written its hard state and entries. */
    void onAppend(Node node, HardState state, long termBefore, List<LogRecord> entries);

    /** Called before a member applies an entry. */
    void onApply(Node node, long indexBefore, AppliedState at, Batch batch);

    void onInstall(Node node, AppliedState at);

    /** Called after a member applies an entry, opens its storage or installs a snapshot. */
    default void onStored(Node node, OrderedStore store, Batch batch) {}

    /** Called for each Raft message. Returns the callback for the member that receives it. */
    Consumer<Node> onSend(Node node, Message message);

    /** Called when a member serves a request that was sent at the time {@code asked}. */
    void onServed(Node node, long asked);
}
