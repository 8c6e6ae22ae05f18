package org.pdtoolkit.pdapi.errors;

import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Maps placement errors to {@link ErrorCatalogue} entries. The switch is exhaustive, so a new error
 * does not compile until it is mapped.
 */
public final class PlacementErrorRows {
    private PlacementErrorRows() {}

    public static ErrorCatalogue of(PlacementError error) {
        return switch (error) {
            case NOT_LEADER, NOT_LEADER_ANYMORE -> ErrorCatalogue.NOT_LEADER;
            case TSO_NOT_READY -> ErrorCatalogue.TSO_NOT_READY;
            case TSO_EXHAUSTED -> ErrorCatalogue.TSO_EXHAUSTED;
            case TSO_COUNT_INVALID -> ErrorCatalogue.TSO_COUNT_ZERO;
            case TSO_SHARED, TSO_NOT_AGREED -> ErrorCatalogue.TSO_NOT_AGREED;
            case DATACENTRE_NOT_FOUND -> ErrorCatalogue.DC_LOCATION_NOT_FOUND;
            case NOT_ALLOCATOR -> ErrorCatalogue.NOT_ALLOCATOR;
            case TOO_MANY_DATACENTRES -> ErrorCatalogue.TOO_MANY_DC_LOCATIONS;
            case ALREADY_BOOTSTRAPPED -> ErrorCatalogue.ALREADY_BOOTSTRAPPED;
            case NOT_BOOTSTRAPPED -> ErrorCatalogue.NOT_BOOTSTRAPPED;
            case TXN_CONFLICT -> ErrorCatalogue.TXN_CONFLICT;
            case ID_EXHAUSTED -> ErrorCatalogue.ID_EXHAUSTED;
            case MEMBER_NOT_FOUND -> ErrorCatalogue.MEMBER_NOT_FOUND;
            case STORE -> ErrorCatalogue.PLACEMENT_FAILED;
        };
    }

    /** Returns the entry for a failure. If a key-value store error caused it, returns that one. */
    public static ErrorCatalogue of(PlacementException failure) {
        return failure.error() == PlacementError.STORE
                        && failure.getCause() != null
                        && KvException.unwrapped(failure.getCause()) instanceof KvException store
                ? KvErrorMapping.of(store.error())
                : of(failure.error());
    }

    /**
     * Returns the error message to send to the client. If a key-value store error caused the
     * failure, returns that error's message.
     */
    public static String text(PlacementException failure) {
        ErrorCatalogue row = of(failure.error());
        if (row != ErrorCatalogue.PLACEMENT_FAILED) {
            return row.namedText(failure.getMessage());
        }
        Throwable below =
                failure.getCause() == null ? failure : KvException.unwrapped(failure.getCause());
        return below instanceof KvException store
                ? KvErrorMapping.of(store.error()).text()
                : row.text(below.getMessage());
    }
}
