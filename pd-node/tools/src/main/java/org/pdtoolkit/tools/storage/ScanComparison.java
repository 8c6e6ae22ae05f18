package org.pdtoolkit.tools.storage;

import java.util.Iterator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/** Checks that a backend returns the same pairs in both directions. A difference is its bug. */
final class ScanComparison {
    private ScanComparison() {}

    /** Throws an {@link OfflineException} at the first difference. */
    static void require(SourceDirectory source) {
        try (OrderedStore.View view = source.storage().ordered().view()) {
            for (Space space : Space.values()) {
                compare(view, space, source.path() + ": damaged: storage namespace " + space);
            }
        }
    }

    private static void compare(OrderedStore.View view, Space space, String where) {
        SpaceStats forward = new SpaceStats();
        view.scan(space, null, null).forEachRemaining(forward::add);
        SpaceStats backward = new SpaceStats();
        Bytes before = null;
        for (Iterator<Pair> pairs = view.scanBackward(space, null, null); pairs.hasNext(); ) {
            Pair pair = pairs.next();
            if (before != null && pair.key().compareTo(before) >= 0) {
                throw new OfflineException(
                        ExitCode.DAMAGED,
                        where
                                + ": key "
                                + pair.key()
                                + " is out of order in a backward scan; the previous key was "
                                + before);
            }
            before = pair.key();
            backward.add(pair);
        }
        if (!forward.sameAs(backward)) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    where
                            + " returns different data when scanned forwards ("
                            + forward.pairs()
                            + " pairs) and backwards ("
                            + backward.pairs()
                            + " pairs)");
        }
    }
}
