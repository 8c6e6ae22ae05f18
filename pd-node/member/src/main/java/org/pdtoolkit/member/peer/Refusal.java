package org.pdtoolkit.member.peer;

/** The reason why a member rejects a peer connection. */
enum Refusal {
    WRONG_CLUSTER("belongs to another cluster"),
    WRONG_MEMBER("has a different member id than expected"),
    REMOVED("reports that this member was removed from the cluster"),
    WRONG_DATA("holds data of another cluster with the same member list");

    private static final Refusal[] ALL = values();
    private final String text;

    Refusal(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    static String describe(int number) {
        return number < ALL.length ? ALL[number].text : "sent unknown rejection code " + number;
    }
}
