package org.pdtoolkit.schedule.option;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.pdtoolkit.units.LastResult;

/**
 * A TiKV feature that is available from a certain version on. {@link Setting#CLUSTER_VERSION} holds
 * the version of the oldest store. While it is 0.0.0, no store has reported a version and all
 * features are enabled.
 */
public enum Feature {
    /** Several peer changes in one command. Older stores support only single changes. */
    JOINT_CONSENSUS(5, 0),
    /** Region heartbeats include query counts. */
    QUERY_STATISTICS(5, 2),
    /** Switching peers between witness and non-witness. */
    SWITCH_WITNESS(6, 6),
    /**
     * Store heartbeats include the CPU usage of reads. Version 9.0.0 has this from its first beta.
     */
    READ_CPU_STATISTICS(8, 5, 7) {
        @Override
        public boolean supported(Settings settings) {
            return super.supported(settings)
                    && !ALPHA_9.matcher(settings.text(Setting.CLUSTER_VERSION)).matches();
        }
    };

    static final Pattern ALPHA_9 = Pattern.compile("v?9\\.0\\.0-alpha.*");

    private static final LastResult<String, int[]> PARTS = new LastResult<>(Feature::parts);

    private final int[] since;

    Feature(int major, int minor) {
        this(major, minor, 0);
    }

    Feature(int major, int minor, int patch) {
        since = new int[] {major, minor, patch, 1};
    }

    public boolean supported(Settings settings) {
        String version = settings.text(Setting.CLUSTER_VERSION);
        return version.equals(Setting.CLUSTER_VERSION.defaultValue())
                || Arrays.compare(PARTS.of(version), since) >= 0;
    }

    /**
     * Parses a version string into four numbers: major, minor, patch, and a flag that is 0 for a
     * pre-release and 1 for a release.
     */
    private static int[] parts(String version) {
        int[] parts = {0, 0, 0, version.contains("-") ? 0 : 1};
        String[] numbers = version.replaceFirst("^v", "").split("[-+]", 2)[0].split("\\.", -1);
        for (int i = 0; i < Math.min(3, numbers.length); i++) {
            parts[i] = numbers[i].matches("\\d{1,9}") ? Integer.parseInt(numbers[i]) : 0;
        }
        return parts;
    }
}
