package org.pdtoolkit.storage.tck.disk;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * A simulated directory. Keeps every version of its entries since the last sync; the first version
 * is the durable one.
 */
final class DiskDirectory implements DiskNode {
    private final List<TreeMap<String, DiskNode>> versions = new ArrayList<>();

    DiskDirectory() {
        versions.add(new TreeMap<>());
    }

    SortedMap<String, DiskNode> names() {
        return Collections.unmodifiableSortedMap(newest());
    }

    private TreeMap<String, DiskNode> newest() {
        return versions.getLast();
    }

    private TreeMap<String, DiskNode> nextVersion() {
        versions.add(new TreeMap<>(newest()));
        return newest();
    }

    void add(String name, DiskNode node) {
        nextVersion().put(name, node);
    }

    void remove(String name) {
        nextVersion().remove(name);
    }

    /**
     * Renames an entry atomically. Directories lose their unsynced versions independently, so a
     * move to another directory syncs both, as a journal commit would.
     */
    void move(String from, DiskDirectory target, String to) {
        DiskNode node = nextVersion().remove(from);
        if (target == this) {
            newest().put(to, node);
            return;
        }
        target.add(to, node);
        target.force();
        force();
    }

    @Override
    public void force() {
        versions.subList(0, versions.size() - 1).clear();
    }

    boolean isForced() {
        return versions.size() == 1;
    }

    @Override
    public DiskDirectory copy(Map<DiskNode, DiskNode> copies) {
        DiskNode known = copies.get(this);
        if (known != null) {
            return (DiskDirectory) known;
        }
        DiskDirectory copy = new DiskDirectory();
        copies.put(this, copy);
        copy.versions.clear();
        for (TreeMap<String, DiskNode> edition : versions) {
            TreeMap<String, DiskNode> names = new TreeMap<>();
            edition.forEach((name, node) -> names.put(name, node.copy(copies)));
            copy.versions.add(names);
        }
        return copy;
    }

    @Override
    public DiskDirectory surviving(Survivors survivors, Random random) {
        int edition =
                switch (survivors) {
                    case ALL -> versions.size() - 1;
                    case NONE -> 0;
                    case SOME -> random.nextInt(versions.size());
                };
        DiskDirectory left = new DiskDirectory();
        versions.get(edition)
                .forEach((name, node) -> left.put(name, node.surviving(survivors, random)));
        return left;
    }

    private void put(String name, DiskNode node) {
        newest().put(name, node);
    }
}
