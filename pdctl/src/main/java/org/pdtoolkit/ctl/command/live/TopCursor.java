package org.pdtoolkit.ctl.command.live;

import java.util.List;
import org.pdtoolkit.ctl.render.Keyboard;

/**
 * The selected row of a list. It follows the row's id when the list changes. While that id is not
 * listed, the row at its last position is selected.
 */
final class TopCursor {
    private static final int PAGE_ROWS = 10;

    /** {@code null} until the user selects a row; the first row is selected until then. */
    private String id;

    private int position;

    /** Returns the position after a key, between 0 and {@code last}. */
    static int moved(int position, int key, int last) {
        int target =
                switch (key) {
                    case Keyboard.UP, 'k' -> position - 1;
                    case Keyboard.DOWN, 'j' -> position + 1;
                    case Keyboard.PAGE_UP -> position - PAGE_ROWS;
                    case Keyboard.PAGE_DOWN -> position + PAGE_ROWS;
                    case Keyboard.HOME, 'g' -> 0;
                    case Keyboard.END, 'G' -> last;
                    default -> position;
                };
        return Math.max(0, Math.min(last, target));
    }

    static String marker(boolean selected) {
        return selected ? "> " : "  ";
    }

    /** Returns the index of the selected row, or -1 if the list is empty. */
    int index(List<String> ids) {
        int found = id == null ? -1 : ids.indexOf(id);
        position = found < 0 ? position : found;
        return Math.min(position, ids.size() - 1);
    }

    void press(int key, List<String> ids) {
        int from = index(ids);
        int to = moved(from, key, ids.size() - 1);
        if (from >= 0 && to != from) {
            position = to;
            id = ids.get(to);
        }
    }

    /** Returns the selected id and keeps following it, or {@code null} if the list is empty. */
    String pick(List<String> ids) {
        if (ids.isEmpty()) {
            return null;
        }
        id = ids.get(index(ids));
        return id;
    }
}
