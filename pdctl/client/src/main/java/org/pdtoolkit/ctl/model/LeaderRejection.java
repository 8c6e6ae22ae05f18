package org.pdtoolkit.ctl.model;

import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.PdClient;

/** The label property {@code reject-leader}, which needs a scheduler that is off by default. */
public final class LeaderRejection {
    public static final String SCHEDULER = "label-scheduler";

    public static final String WITHOUT_SCHEDULER =
            "without "
                    + SCHEDULER
                    + ", stores with a reject-leader label keep the leaders that they have";

    private LeaderRejection() {}

    /** Returns whether a response of {@code config} has a reject-leader label. */
    public static boolean isSet(ConfigApi.Config config) {
        return !config.rejectingLabels().isEmpty();
    }

    public static boolean hasScheduler(PdClient client) {
        return client.schedulers().contains(SCHEDULER);
    }
}
