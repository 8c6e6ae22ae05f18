package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.Optional;

/**
 * The verdict on one member, shared by {@code health}, {@code member}, {@code top} and {@code
 * doctor}.
 *
 * @param id the member id as an unsigned decimal
 * @param name empty if the member has never started
 * @param lag the number of committed log entries that the member lacks; {@code null} if unknown
 */
public record MemberAssessment(
        String id, String name, List<String> clientUrls, boolean learner, State state, Long lag) {
    /** A follower that is further behind the leader cannot acknowledge new entries at once. */
    public static final long LAG_ENTRIES_MAX = 1_000;

    /** Whether a member responds, and whether it reaches the leader. */
    public enum State {
        /** The member is the leader of a quorum, or is in contact with that leader. */
        IN_CONTACT,
        /** The member responds to another member's ping, but pdctl cannot read its state. */
        PINGED,
        /** Like {@link #PINGED}, but no member that pdctl can read has a leader. */
        UNCONFIRMED,
        /** The member runs without contact to a leader. */
        CUT_OFF,
        /** The member responds neither to pdctl nor to the member that pdctl asked about it. */
        SILENT
    }

    public boolean healthy() {
        return state == State.IN_CONTACT || state == State.PINGED;
    }

    public boolean responds() {
        return state != State.SILENT;
    }

    /** Returns whether the member reaches the leader, or empty if that is unknown. */
    public Optional<Boolean> reachesLeader() {
        return state == State.IN_CONTACT || state == State.CUT_OFF
                ? Optional.of(state == State.IN_CONTACT)
                : Optional.empty();
    }

    public boolean isBehind() {
        return lag != null && lag > LAG_ENTRIES_MAX;
    }

    /** Returns the name, or the id of a member that has never started. */
    public String label() {
        return name.isEmpty() ? id : name;
    }

    /** Returns what is wrong with the member, or an empty string. */
    public String problem() {
        return switch (state) {
            case SILENT -> name.isEmpty() ? "never started" : "no response";
            case CUT_OFF -> "no contact to a leader";
            case UNCONFIRMED -> "state unknown";
            case IN_CONTACT, PINGED -> isBehind() ? lag + " entries behind" : "";
        };
    }
}
