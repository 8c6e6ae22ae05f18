package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;

/** Validates and formats barrier and service ids, which are arbitrary bytes. */
public final class BarrierIds {
    private static final Bytes TICDC = Bytes.utf8("ticdc-");
    static final int BYTES_MAX = 4_096;

    private BarrierIds() {}

    /**
     * Formats a barrier id for use in a JSON or protobuf string. Valid UTF-8 is returned unchanged.
     * Other ids get {@code \xNN} escapes, so that different ids remain distinguishable.
     */
    public static String display(Bytes id) {
        String decoded = id.toUtf8();
        return Bytes.utf8(decoded).equals(id) ? decoded : id.toString();
    }

    static void checkLength(Bytes id) {
        if (id.size() > BYTES_MAX) {
            throw new ApiException(DataErrors.GC_BARRIER_ID_TOO_LONG, id.size(), BYTES_MAX);
        }
    }

    /**
     * Returns whether a barrier may take over from one with another id. TiCDC's ids contain etcd's
     * cluster id, which a restore changes, and a changefeed resumes under an id of its own. A
     * changefeed that is being created has no earlier barrier.
     */
    static boolean changesItsId(Bytes id) {
        return id.startsWith(TICDC) && !display(id).contains("-creating-");
    }

    /** Returns whether a barrier protects the same work as a stored one. */
    static boolean continues(Bytes id, Bytes stored) {
        return id.equals(stored) || (changesItsId(id) && stored.startsWith(TICDC));
    }
}
