package org.pdtoolkit.tools.storage;

import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.Storage;

/** Gives the simulation the sink with which the offline tools fill a new storage. */
public final class StorageSinks {
    private StorageSinks() {}

    public static ContentSink into(Storage storage) {
        return new ContentBuilder(storage);
    }
}
