package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Formats parts of a region for tables. */
public final class RegionText {
    private RegionText() {}

    public static String start(KeySpan keys, TableNames names) {
        return names.start(RegionScan.hex(keys.start()));
    }

    public static String end(KeySpan keys, TableNames names) {
        return keys.end().isEmpty() ? "(end)" : names.key(RegionScan.hex(keys.end()));
    }

    /**
     * Lists the stores of the peers. The leader has a star; learner, down and pending peers are
     * labelled.
     */
    public static String peers(Region region) {
        return peers(region, null);
    }

    /** Like {@link #peers(Region)}, and also labels the peers on stores that are not well. */
    public static String peers(Region region, RegionHealth health) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < region.peers().size(); i++) {
            Peer peer = region.peers().get(i);
            boolean leads = region.leader() != null && region.leader().id() == peer.id();
            String trouble =
                    region.down(peer.id()) != null
                            ? " down"
                            : region.isPending(peer.id()) ? " pending" : "";
            if (health != null && !health.isUp(i)) {
                trouble = " " + health.text(i).replace("peer ", "");
            }
            texts.add(
                    Long.toUnsignedString(peer.storeId())
                            + (leads ? "*" : "")
                            + (peer.isLearner() ? " learner" : "")
                            + trouble);
        }
        return String.join(", ", texts);
    }
}
