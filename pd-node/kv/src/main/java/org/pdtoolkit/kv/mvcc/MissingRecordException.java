package org.pdtoolkit.kv.mvcc;

/**
 * Thrown when the stored record of a key's version is missing, because of concurrent compaction or
 * corruption.
 */
final class MissingRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MissingRecordException(RevisionId id) {
        super(
                "missing history record for revision " + id.revision() + "/" + id.sub(),
                null,
                false,
                false);
    }
}
