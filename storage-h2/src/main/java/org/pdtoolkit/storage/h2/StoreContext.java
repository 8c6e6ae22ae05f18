package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The objects shared by the log, ordered and snapshot stores of one storage.
 *
 * @param opener the function that opens files; tests replace it to inject faults
 * @param files the block files that were opened
 * @param untilDamage see {@link BlockFile#openUnchanged}
 */
record StoreContext(
        H2Options options,
        BlockFile.Opener opener,
        Fuse fuse,
        List<BlockFile> files,
        boolean untilDamage) {
    StoreContext(H2Options options, BlockFile.Opener opener, Fuse fuse) {
        this(options, opener, fuse, new ArrayList<>(), false);
    }

    /** Returns a context for reading corrupt files. Its failures do not affect the other stores. */
    StoreContext forSalvage() {
        return new StoreContext(options, opener, new Fuse(), files, true);
    }

    /** Opens a block file, and writes nothing. */
    BlockFile open(Path path) throws IOException {
        BlockFile file = BlockFile.openUnchanged(path, options.journalBytes(), opener, untilDamage);
        files.add(file);
        return file;
    }

    /** Creates the block files that were missing when they were opened. */
    void createMissingFiles() {
        for (BlockFile file : files) {
            try {
                file.createIfMissing();
            } catch (IOException e) {
                throw VersionedStore.classify(file.path(), "opening", e, fuse);
            }
        }
    }

    /** Closes the block files without writing. */
    void closeFiles() {
        for (BlockFile file : files) {
            try {
                file.close();
            } catch (IOException e) {
                throw fuse.fail("close", file.path(), e);
            }
        }
    }
}
