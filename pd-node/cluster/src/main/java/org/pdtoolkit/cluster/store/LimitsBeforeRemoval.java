package org.pdtoolkit.cluster.store;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Stores the limit that a store had when its removal began, which lifts the remove-peer rate. Any
 * later PD leader can then restore the limit if the removal is cancelled.
 */
final class LimitsBeforeRemoval {
    private static final Pattern RATES =
            Pattern.compile("(\\d+\\.\\d+(?:E-?\\d+)?) (\\d+\\.\\d+(?:E-?\\d+)?)");

    private LimitsBeforeRemoval() {}

    static void put(long storeId, StoreLimit limit, Change.Writes writes) {
        writes.put(
                KeyPath.limitBeforeRemovalPath(storeId),
                Bytes.utf8(limit.addPeer() + " " + limit.removePeer()));
    }

    /** Returns empty if the record is unreadable, or was not written when the removal began. */
    static Optional<StoreLimit> get(Records records, long storeId) {
        return Optional.ofNullable(records.get(KeyPath.limitBeforeRemovalPath(storeId)))
                .map(value -> RATES.matcher(value.toUtf8()))
                .filter(Matcher::matches)
                .map(rates ->
                        new StoreLimit(
                                Double.parseDouble(rates.group(1)),
                                Double.parseDouble(rates.group(2))));
    }

    static void delete(Records records, long storeId, Change.Writes writes) {
        String path = KeyPath.limitBeforeRemovalPath(storeId);
        if (records.get(path) != null) {
            writes.delete(path);
        }
    }
}
