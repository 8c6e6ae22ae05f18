package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The kinds of stored state that an older release would serve wrongly. A data directory names those
 * that it holds, and a release refuses a directory that names one which it lacks. See ADR 0022.
 */
public enum RequiredFeature {
    /** The GC safe point is withheld after a recovery, or will be. */
    GC_HOLD("gc-hold", "0.4.0"),

    /** A {@link StopMarker} keeps the member from starting. */
    STOP_MARKER("stop-marker", "0.4.0");

    private final String label;
    private final String since;

    RequiredFeature(String label, String since) {
        this.label = label;
        this.since = since;
    }

    /** Returns the name in the data directory. */
    public String label() {
        return label;
    }

    /** Returns the first release that serves the state correctly. */
    public String since() {
        return since;
    }

    /** Returns the feature with this label, or empty if it is from a later release. */
    public static Optional<RequiredFeature> of(String label) {
        return Arrays.stream(values()).filter(feature -> feature.label.equals(label)).findFirst();
    }

    /** Durably adds this feature to the directory, or removes it. The caller must hold its lock. */
    public void set(Path dataDir, boolean required) throws IOException {
        synchronized (RequiredFeature.class) {
            Set<String> labels = new TreeSet<>(StorageFormat.requiredFeatures(dataDir));
            if (required ? labels.add(label) : labels.remove(label)) {
                StorageFormat.requireFeatures(dataDir, List.copyOf(labels));
            }
        }
    }

    /**
     * Checks that this release has every feature that the directory requires.
     *
     * @throws StorageException.Incompatible if it does not
     */
    public static void requireKnown(Path dataDir) throws IOException {
        for (String label : StorageFormat.requiredFeatures(dataDir)) {
            if (of(label).isEmpty()) {
                throw new StorageException.Incompatible(
                        dataDir
                                + " needs the feature '"
                                + label
                                + "', which this release lacks; nothing was changed. Use"
                                + " the release that wrote the directory, or a newer one");
            }
        }
    }
}
