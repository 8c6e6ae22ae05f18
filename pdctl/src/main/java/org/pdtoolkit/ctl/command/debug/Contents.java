package org.pdtoolkit.ctl.command.debug;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.bundle.MissingPart;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.client.Endpoint;

/**
 * The collected data other than {@link Recorder}'s, before it is sanitized.
 *
 * <p>Thread-safe.
 */
final class Contents {
    /** The format of a file, which determines how it is sanitized. */
    enum Format {
        JSON,
        LOG,
        STACKS
    }

    /**
     * A file for people to read.
     *
     * @param member {@code null} if the file is about the whole cluster
     */
    record File(Endpoint member, String name, Format format, Spool.Data data) {}

    private final Spool spool;
    private final List<File> files = new ArrayList<>();
    private final Set<MissingPart> missing = new LinkedHashSet<>();
    private List<Spool.Data> regionPages = List.of();
    private Spool.Data tables;

    Contents(Spool spool) {
        this.spool = spool;
    }

    Spool spool() {
        return spool;
    }

    synchronized void add(File file) {
        files.add(file);
    }

    synchronized List<File> files() {
        return List.copyOf(files);
    }

    synchronized void missing(String what, String why) {
        missing.add(new MissingPart(what, why));
    }

    synchronized List<MissingPart> missing() {
        return List.copyOf(missing);
    }

    synchronized void setTables(Spool.Data json) {
        tables = json;
    }

    /** Returns the names of TiDB's tables, or {@code null}. */
    synchronized Spool.Data tables() {
        return tables;
    }

    /** Sets all regions, in pages of {@code regions/key}. */
    synchronized void setRegionPages(List<Spool.Data> pages) {
        regionPages = List.copyOf(pages);
    }

    /** Returns an empty list if the regions are missing. */
    synchronized List<Spool.Data> regionPages() {
        return regionPages;
    }
}
