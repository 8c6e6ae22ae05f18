package org.pdtoolkit.kv.machine;

import java.util.List;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;

/** The result of applying a command. */
public sealed interface Outcome {
    /** Result of a {@link Command.Write}. */
    record Done(OpResult result) implements Outcome {}

    /** Result of a lease grant or revocation. After a revocation the TTL is 0. */
    record Leased(ReplicatedKv.Lease lease) implements Outcome {}

    /**
     * Result of a {@link Command.Compact} or {@link Command.SkipRevisions}.
     *
     * @param revision the current store revision
     */
    record Compacted(long revision) implements Outcome {}

    /** Result of a {@link Command.Auth}. */
    record AuthChanged(AuthControl.Changed changed) implements Outcome {}

    /** Result of an alarm change: the activated or deactivated alarm, if any. */
    record Alarmed(List<Alarm> alarms) implements Outcome {
        public Alarmed {
            alarms = List.copyOf(alarms);
        }
    }

    /** The command was rejected and changed only the applied index. */
    record Rejected(KvError error) implements Outcome {}
}
