package org.pdtoolkit.storage.h2;

import org.h2.mvstore.CursorPos;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;

/**
 * A put that starts a new leaf if its key follows a full one.
 *
 * <p>MVStore's own put adds the key to that leaf and splits it in the middle, so both halves are
 * written again. The log and the history only grow at their ends, so each large value would be
 * written at least twice. The resulting tree is an ordinary one.
 *
 * <p>Only one thread may write to the map, because a retry would see the changed cursor.
 */
final class AppendingPut<V> extends MVMap.DecisionMaker<V> {
    private AppendingPut() {}

    static <K, V> void put(MVMap<K, V> map, K key, V value) {
        map.operate(key, value, new AppendingPut<>());
    }

    @Override
    public MVMap.Decision decide(V existing, V provided) {
        return MVMap.Decision.PUT;
    }

    @Override
    public <K> CursorPos<K, V> decide(CursorPos<K, V> tip, K key, V value) {
        Page<K, V> leaf = tip.page;
        CursorPos<K, V> above = tip.parent;
        boolean follows = -tip.index - 1 == leaf.getKeyCount();
        // A full parent must be split, which MVStore does together with its leaf.
        if (!follows || !isFull(leaf) || above == null || isFull(above.page)) {
            return super.decide(tip, key, value);
        }
        Page<K, V> added = Page.createEmptyLeaf(leaf.map);
        added.insertLeaf(0, key, value);
        Page<K, V> parent = above.page.copy();
        parent.setChild(above.index, added);
        parent.insertNode(above.index, key, leaf);
        // MVStore frees the pages of this cursor, and the full leaf stays in the tree.
        tip.page = Page.createEmptyLeaf(leaf.map);
        return new CursorPos<>(parent, added.getMemory(), above.parent);
    }

    private static boolean isFull(Page<?, ?> page) {
        MVStore store = page.map.getStore();
        return page.getKeyCount() >= store.getKeysPerPage()
                || page.getMemory() > store.getMaxPageSize();
    }
}
