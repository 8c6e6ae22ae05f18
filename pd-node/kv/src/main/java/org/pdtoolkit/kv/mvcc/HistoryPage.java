package org.pdtoolkit.kv.mvcc;

import java.util.List;

/**
 * One page of the change history, read for watches that are catching up.
 *
 * @param revisions the revisions with at least one matching change, ascending
 * @param next the first revision after this page
 */
public record HistoryPage(List<RevisionChanges> revisions, long next) {
    public HistoryPage {
        revisions = List.copyOf(revisions);
    }
}
