package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.api.Added;
import org.pdtoolkit.api.Unsigned;

/** What pdctl reads of the output of {@code pd-node storage inspect --format json}. */
public record Inspection(
        @Added Identity identity,
        Log log,
        @Added HardState hardState,
        Applied applied,
        List<Member> members) {
    /** The owner of the directory. */
    public record Identity(
            @Unsigned long clusterId,
            @Unsigned long memberId,
            @Added String name,
            @Added History history,
            @Added boolean removed) {}

    /** The lineage of the data. An id is 0 or absent until the first leader has begun it. */
    public record History(
            @Added String id,
            @Added String predecessor,
            @Added String origin,
            @Added String started) {}

    /** The Raft log. A log without entries ends at its base. */
    public record Log(long baseTerm, long lastTerm, long lastIndex) {}

    /** The stored Raft state. */
    public record HardState(long commit) {}

    /** The last entry that is applied. */
    public record Applied(long index, long term) {}

    /** An entry of the stored member list. */
    public record Member(
            @Unsigned long memberId,
            String name,
            String role,
            List<String> peerUrls,
            List<String> clientUrls) {}
}
