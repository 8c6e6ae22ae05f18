package org.pdtoolkit.storage.tck.plain;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.RegionFiles;

/** Wraps the shared {@code RegionFiles} store and adds the injectable bugs. */
final class PlainRegions implements RegionStore, AutoCloseable {
    private static final long ALLOWANCE = 4096;

    private final Path directory;
    private final Fuse fuse;
    private final Flaw flaw;
    private final RegionFiles files;

    PlainRegions(Path directory, Fuse fuse, Flaw flaw) {
        this.directory = directory;
        this.fuse = fuse;
        this.flaw = flaw;
        boolean rewritten = flaw != Flaw.REGIONS_NEVER_REWRITTEN;
        this.files = new RegionFiles(directory, rewritten ? ALLOWANCE : Long.MAX_VALUE);
    }

    @Override
    public Loaded load(Visitor visitor) {
        Loaded loaded = files.load(visitor);
        if (flaw == Flaw.REGION_DAMAGE_REFUSED && loaded.damage().isPresent()) {
            throw new StorageException.Corrupt(loaded.damage().get());
        }
        return loaded;
    }

    @Override
    public void write(List<Write> writes) {
        List<Write> done = writes;
        if (flaw == Flaw.DELETED_REGIONS_COME_BACK) {
            done = writes.stream().filter(write -> write.value() != null).toList();
        }
        try {
            files.write(done);
        } catch (StorageException.Full e) {
            if (flaw != Flaw.FULL_LOSES_REGIONS) {
                throw e;
            }
        } catch (StorageException.Failed e) {
            if (flaw == Flaw.REGION_FAILURE_STOPS_EVERYTHING) {
                throw fuse.fail("writing regions", directory, new IOException(e));
            }
            throw e;
        }
    }

    @Override
    public void sync() {
        if (flaw != Flaw.REGIONS_NOT_FORCED) {
            files.sync();
        }
    }

    @Override
    public Usage usage() {
        return files.usage();
    }

    @Override
    public void close() {
        files.close();
    }
}
