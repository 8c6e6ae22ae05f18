package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/** Helpers shared by the steps that enter and leave the joint state. */
final class JointChange {
    private JointChange() {}

    /** Returns whether the region has a peer with the same id and store, in the given role. */
    static boolean hasRole(Region region, Peer peer, PeerRole role) {
        Peer there = region.peerOn(peer.storeId());
        return there != null && there.id() == peer.id() && there.role() == role;
    }

    static boolean hasRole(Region region, Peer peer, PeerRole role, PeerRole other) {
        return hasRole(region, peer, role) || hasRole(region, peer, other);
    }

    /** Returns an error message if the region lacks the peer, otherwise null. */
    static String missing(Region region, Peer peer) {
        Peer there = region.peerOn(peer.storeId());
        return there == null || there.id() != peer.id()
                ? "peer " + Long.toUnsignedString(peer.id()) + " does not exist"
                : null;
    }

    /**
     * Returns whether a witness that was demoted to learner has since become a non-witness. A later
     * step promotes such a peer back to voter.
     */
    static boolean noLongerWitness(Region region, Peer demoted) {
        Peer there = region.peerOn(demoted.storeId());
        return there != null && demoted.witness() && !there.witness();
    }

    /**
     * Returns why these promotions and demotions can no longer be applied as one joint consensus
     * change, or null if they still can.
     *
     * @param leaving whether the region must already have entered the joint state
     */
    static String staleReason(
            Region region, List<Peer> promoted, List<Peer> demoted, boolean leaving) {
        int inside = 0;
        for (Peer peer : promoted) {
            String missing = missing(region, peer);
            PeerRole role = missing == null ? region.peerOn(peer.storeId()).role() : null;
            if (missing != null) {
                return missing;
            }
            if (role == PeerRole.DEMOTING_VOTER || (leaving && role == PeerRole.LEARNER)) {
                return "cannot promote the peer: its current role is " + roleName(role);
            }
            inside += role.joint() ? 1 : 0;
        }
        for (Peer peer : demoted) {
            String missing = missing(region, peer);
            PeerRole role = missing == null ? region.peerOn(peer.storeId()).role() : null;
            if (missing != null) {
                return missing;
            }
            if (role == PeerRole.INCOMING_VOTER || (leaving && role == PeerRole.VOTER)) {
                return "cannot demote the peer: its current role is " + roleName(role);
            }
            inside += role.joint() ? 1 : 0;
        }
        long joint = region.peers().stream().filter(peer -> peer.role().joint()).count();
        if (inside != 0 && inside != promoted.size() + demoted.size()) {
            return "only some of the peers that this step changes are in the joint state";
        }
        return joint == inside
                ? null
                : "the region's joint state includes peers that this step does not change";
    }

    private static String roleName(PeerRole role) {
        return switch (role) {
            case VOTER -> "voter";
            case LEARNER -> "learner";
            case INCOMING_VOTER -> "incoming voter";
            case DEMOTING_VOTER -> "demoting voter";
        };
    }

    /** Formats a peer, for example {@code learner peer 7} or {@code witness voter peer 7}. */
    static String name(Peer peer, String role) {
        return (peer.witness() ? "witness " : "")
                + role
                + " peer "
                + Long.toUnsignedString(peer.id());
    }

    static String onStore(Peer peer) {
        return " on store " + Long.toUnsignedString(peer.storeId());
    }

    static String promotion(Peer peer) {
        return "promote " + name(peer, "learner") + onStore(peer) + " to voter";
    }

    /**
     * Formats the promotions and demotions for a step description, each preceded by a comma: {@code
     * , promote learner peer 7 on store 4 to voter}.
     */
    static String text(List<Peer> promoted, List<Peer> demoted) {
        StringBuilder text = new StringBuilder();
        for (Peer peer : promoted) {
            text.append(", ").append(promotion(full(peer)));
        }
        for (Peer peer : demoted) {
            text.append(", demote ").append(name(full(peer), "voter"));
            text.append(onStore(peer)).append(" to learner");
        }
        return text.toString();
    }

    /** Clears the witness flag, because PD's text for these steps does not mention witnesses. */
    private static Peer full(Peer peer) {
        return new Peer(peer.id(), peer.storeId(), peer.role(), false);
    }
}
