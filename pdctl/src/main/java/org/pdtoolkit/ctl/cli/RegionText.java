package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Formats parts of a region for tables. */
public final class RegionText {
    private RegionText() {}

    public static String start(Region region) {
        return key(region.startKey(), "(start)");
    }

    public static String end(Region region) {
        return key(region.endKey(), "(end)");
    }

    private static String key(Bytes key, String none) {
        return key.isEmpty() ? none : KeyLabel.of(RegionScan.hex(key));
    }

    /**
     * Lists the stores of the peers. The leader has a star; learner, down and pending peers are
     * labelled.
     */
    public static String peers(Region region) {
        List<String> texts = new ArrayList<>();
        for (Peer peer : region.peers()) {
            boolean leads = region.leader() != null && region.leader().id() == peer.id();
            String health =
                    region.down(peer.id()) != null
                            ? " down"
                            : region.isPending(peer.id()) ? " pending" : "";
            texts.add(
                    Long.toUnsignedString(peer.storeId())
                            + (leads ? "*" : "")
                            + (peer.isLearner() ? " learner" : "")
                            + health);
        }
        return String.join(", ", texts);
    }
}
