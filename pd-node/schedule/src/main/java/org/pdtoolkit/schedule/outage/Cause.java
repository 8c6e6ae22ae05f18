package org.pdtoolkit.schedule.outage;

import java.util.List;
import java.util.Locale;

/** The reasons why stores must not stop. */
public enum Cause {
    NO_SUCH_STORE("no such store: %2$s"),
    NO_QUORUM("%1$s already without a quorum; down: %2$s"),
    MAJORITY("%1$s would lose the quorum: the stores to stop hold half or more of the voters"),
    JOINT_STATE(
            "%1$s would lose the quorum: a joint configuration needs a majority of both the old and"
                    + " the new voters"),
    WITNESS("%1$s would have no voter with data: only witnesses remain"),
    STORE_DOWN("%1$s would lose the quorum: another voter is down, on %2$s"),
    STORE_STALLED("%1$s would lose the quorum: Raft has stalled on %2$s"),
    STORE_SILENT("%1$s may lose the quorum: heartbeats are overdue from %2$s"),
    STORE_UNKNOWN("%1$s may lose the quorum: the PD leader has no heartbeat yet from %2$s"),
    MAINTENANCE(
            "%1$s may lose the quorum: another voter may stop at any moment (maintenance, leader"
                    + " eviction or shutdown), on %2$s"),
    STORE_FULL("%1$s would accept no writes: the disk is full on %2$s"),
    DOWN_PEER("%1$s would lose the quorum: a peer is reported down on %2$s"),
    STORE_CATCHING_UP("%1$s would wait for a restarted store that is still catching up: %2$s"),
    PENDING_PEER("%1$s would lose the quorum: a peer has not caught up on %2$s"),
    OPERATOR("%1$s would lose the quorum after a step of a running operator"),
    DR_LAST_VOTER(
            "%1$s would accept no writes: dr-auto-sync waits for both sites, and one would "
                    + "lose its last voter"),
    DR_WOULD_SWITCH(
            "%1$s would stall: without %2$s, dr-auto-sync takes the whole site for lost, and cuts"
                    + " off its other stores"),
    DR_WAITING("%1$s would accept no writes: dr-auto-sync waits for a voter on %2$s"),
    DR_SWITCHING("%1$s would accept no writes until the stores have changed to async"),
    DR_CUT_OFF("%1$s would lose the quorum: dr-auto-sync has stopped replicating to %2$s"),
    LAST_TIFLASH_REPLICA("%1$s would lose the last available TiFlash replica"),
    TIFLASH_STARTING("%1$s would keep no TiFlash replica that is known to take queries"),
    UNKNOWN_OPERATOR("%1$s cannot be checked: a running operator has an unknown kind of step"),
    NOT_REPORTED("%1$s cannot be checked: no heartbeat since the PD leader was elected"),
    KEY_RANGE_HOLE("%1$s cannot be checked: PD knows no region there"),
    PD_MEMBERS("the label also selects PD members, and it is %2$s");

    /** The causes that a planned change to async removes. */
    public static final List<Cause> NEEDING_ASYNC = List.of(DR_LAST_VOTER, DR_WOULD_SWITCH);

    private final String format;

    Cause(String format) {
        this.format = format;
    }

    /** Returns the name in JSON, such as {@code store_down}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String message(long count, String stores) {
        String unit = this == KEY_RANGE_HOLE ? " key range" : " region";
        return String.format(Locale.ROOT, format, count + unit + (count == 1 ? "" : "s"), stores);
    }
}
