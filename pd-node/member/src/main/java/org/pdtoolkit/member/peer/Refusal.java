package org.pdtoolkit.member.peer;

/** The reason why two members do not use a connection. The ordinals are sent. */
public enum Refusal {
    WRONG_CLUSTER("belongs to another cluster"),
    WRONG_MEMBER("has a different member id than expected"),
    REMOVED("reports that this member was removed from the cluster"),
    WRONG_DATA("holds data of another history"),
    DATA_LOST("and this member have run together, but one of them has lost that data"),
    DIVERGED(
            "is intact, and has log entries that the leader lacks, because another voter was"
                    + " started from an older copy of its data");

    private static final Refusal[] ALL = values();
    private final String text;

    Refusal(String text) {
        this.text = text;
    }

    /** Returns the reason as a sentence about the peer. */
    public String describe() {
        return "the peer " + text;
    }

    static Refusal of(int number) {
        if (number >= ALL.length) {
            throw new IllegalArgumentException("the peer sent unknown rejection code " + number);
        }
        return ALL[number];
    }
}
