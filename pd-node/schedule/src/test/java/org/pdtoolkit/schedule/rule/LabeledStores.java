package org.pdtoolkit.schedule.rule;

import java.util.HashMap;
import java.util.Map;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;

/**
 * A fixture of 625 stores whose ids encode their location: store {@code zrhx} is in zone z, rack r
 * and host h. Stores with x = 5 are TiFlash, and 1111, 2111 and 3111 have the label {@code
 * disk=ssd}.
 */
final class LabeledStores {
    private LabeledStores() {}

    static Cluster cluster() {
        Cluster cluster = Fixture.cluster();
        for (int id = 1111; id <= 5555; id++) {
            String digits = Integer.toString(id);
            if (!digits.matches("[1-5]+")) {
                continue;
            }
            Map<String, String> labels = new HashMap<>();
            labels.put("zone", "z" + digits.charAt(0));
            labels.put("rack", "r" + digits.charAt(1));
            labels.put("host", "h" + digits.charAt(2));
            labels.put("id", "i" + digits.charAt(3));
            if (digits.charAt(3) == '5') {
                labels.put("engine", "tiflash");
            }
            if (digits.endsWith("111") && id < 4000) {
                labels.put("disk", "ssd");
            }
            Fixture.store(cluster, id, labels);
        }
        return cluster;
    }
}
