package org.pdtoolkit.schedule.recovery;

import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.recovery.RecoveryPlan.Demotion;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Formats recovery plans exactly as PD's API does, because users and tools read the output. */
final class PlanFormatter {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private PlanFormatter() {}

    static String ids(Collection<Long> ids) {
        return ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(", "));
    }

    static String of(Demotion demotion) {
        return "region "
                + Long.toUnsignedString(demotion.regionId())
                + " demotes peers "
                + demotion.lost().stream().map(PlanFormatter::of).collect(Collectors.joining(", "));
    }

    /** Formats a peer. The leading space matches PD's output. */
    private static String of(Peer peer) {
        String role =
                switch (peer.role()) {
                    case VOTER -> "";
                    case LEARNER -> "role:Learner ";
                    case INCOMING_VOTER -> "role:IncomingVoter ";
                    case DEMOTING_VOTER -> "role:DemotingVoter ";
                };
        return "{ id:"
                + Long.toUnsignedString(peer.id())
                + " store_id:"
                + Long.toUnsignedString(peer.storeId())
                + " "
                + role
                + (peer.witness() ? "is_witness:true " : "")
                + "}";
    }

    static String creation(Region region) {
        String id = Long.toUnsignedString(region.id());
        return "create region "
                + id
                + ": id:"
                + id
                + key(" start_key", region.startKey())
                + key(" end_key", region.endKey())
                + " region_epoch:{ conf_ver:1 version:1 } peers:"
                + of(region.peers().get(0))
                + " ";
    }

    private static String key(String name, Bytes key) {
        return key.isEmpty() ? "" : name + ":\"" + HEX.formatHex(key.toArray()) + '"';
    }
}
