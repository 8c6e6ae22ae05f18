package org.pdtoolkit.ctl.command.live;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Keyboard;

/** The state that the keys of {@code top} change: the open views, the pause and the help. */
final class TopControls implements AutoCloseable {
    static final List<String> HELP =
            List.of(
                    "q             quit",
                    "Up, Down      select or scroll; also k, j, PgUp, PgDn, Home (g) and End (G)",
                    "Enter, Right  open the selected store's regions, or the selected region",
                    "Esc, Left     clear the filter, or go back; also Backspace",
                    "/             filter: a number matches the start of an id; other words match",
                    "              a store's state, address or labels, or a region's role or keys",
                    "s             sort the stores by id, leaders, regions, disk, write or read,",
                    "              and the regions by key, size, write or read",
                    "p, space      pause or resume",
                    "?, h          show or hide this help",
                    "",
                    "Stores that are not Up, or whose leaders are evicted, are listed first.",
                    "The leader and region bars are relative to the store with the most.",
                    "A region's WRITTEN and READ are the bytes in its last heartbeat.",
                    "A large terminal adds history: one column per poll, the newest on the right,",
                    "scaled from the lowest to the highest value. A gap is a failed"
                            + " poll or a pause.");

    private static final int CTRL_D = 4;
    private static final int CTRL_U = 21;
    private static final int FILTER_CHARS_MAX = 200;

    /** The open views, the visible one first. */
    private final Deque<TopView> views = new ArrayDeque<>();

    /** The filter that is being typed, or {@code null}. */
    private StringBuilder typed;

    private boolean paused;
    private boolean help;
    private boolean quit;

    TopControls(TopView overview) {
        views.push(overview);
    }

    TopView view() {
        return views.element();
    }

    void press(int key) {
        if (typed != null && key != CTRL_D) {
            edit(key);
            return;
        }
        switch (key) {
            case 'q', 'Q', CTRL_D -> quit = true;
            case 'p', 'P', ' ' -> paused = !paused;
            case '?', 'h', 'H' -> help = !help;
            case Keyboard.ESCAPE, Keyboard.LEFT, Keyboard.BACKSPACE -> back();
            case Keyboard.ENTER, Keyboard.RIGHT -> open();
            case '/' -> {
                help = false;
                typed = view().filter() == null ? null : new StringBuilder(view().filter().text());
            }
            default -> view().press(key);
        }
    }

    private void edit(int key) {
        switch (key) {
            case Keyboard.ENTER -> {
                view().setFilter(TopFilter.of(typed.toString()));
                typed = null;
            }
            case Keyboard.ESCAPE -> typed = null;
            case CTRL_U -> typed.setLength(0);
            case Keyboard.BACKSPACE ->
                    typed.setLength(
                            typed.isEmpty() ? 0 : typed.offsetByCodePoints(typed.length(), -1));
            default -> {
                if (key >= ' ' && typed.length() < FILTER_CHARS_MAX) {
                    typed.appendCodePoint(key);
                }
            }
        }
    }

    private void open() {
        TopView next = help ? null : view().open();
        help = false;
        if (next != null) {
            views.push(next);
        }
    }

    private void back() {
        if (help) {
            help = false;
        } else if (view().filter() != null && !view().filter().isEmpty()) {
            view().setFilter(TopFilter.NONE);
        } else if (views.size() > 1) {
            views.pop().close();
        }
    }

    boolean paused() {
        return paused;
    }

    boolean help() {
        return help;
    }

    boolean quit() {
        return quit;
    }

    /** Returns the keys of the visible view, in at most 80 columns, or the filter being typed. */
    String footer(Colors paint) {
        if (typed != null) {
            return "filter (Enter applies, Esc cancels): " + paint.sanitize(typed.toString()) + "_";
        }
        String arrows = paint.unicode() ? "↑↓" : "j/k";
        String pause = paused ? "  p resume  ? help  " : "  p pause  ? help  ";
        if (view().order().isEmpty()) {
            return "q quit" + pause + arrows + " scroll  Esc back";
        }
        String rest =
                views.size() > 1
                        ? "Enter open  / filter  Esc back"
                        : arrows + " select  Enter open  / filter";
        return "q quit  s sort: " + view().order() + pause + rest;
    }

    @Override
    public void close() {
        views.forEach(TopView::close);
    }
}
