package org.pdtoolkit.ctl.command.live;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.client.ClusterState;

/** The state that the keys of {@code top} change. */
final class TopControls {
    static final List<String> HELP =
            List.of(
                    "q         quit",
                    "s         sort the stores by id, leaders, regions, disk, write or read",
                    "p, space  pause or resume",
                    "?, h      show or hide this help",
                    "",
                    "Stores that are not Up, or whose leaders are evicted, are listed first.",
                    "The leader and region bars are relative to the store with the most.",
                    "A large terminal adds history: one column per poll, the newest on the right,",
                    "scaled from the lowest to the highest value. A gap is a failed"
                            + " poll or a pause.");

    private static final int CTRL_D = 4;

    /** The sort orders of the stores. All but the first put the largest value on top. */
    private enum Order {
        ID,
        LEADERS,
        REGIONS,
        DISK,
        WRITE,
        READ
    }

    private Order order = Order.ID;
    private boolean paused;
    private boolean help;
    private boolean quit;

    void press(int key) {
        switch (key) {
            case 'q', 'Q', CTRL_D -> quit = true;
            case 's', 'S' -> order = Order.values()[(order.ordinal() + 1) % Order.values().length];
            case 'p', 'P', ' ' -> paused = !paused;
            case '?', 'h', 'H' -> help = !help;
            default -> {}
        }
    }

    /** Returns the order for a stable sort of stores that are already sorted by id. */
    Comparator<ClusterState.Store> order() {
        return Comparator.comparingDouble(this::sortValue).reversed();
    }

    private double sortValue(ClusterState.Store store) {
        return switch (order) {
            case ID -> 0;
            case LEADERS -> (double) store.leaders();
            case REGIONS -> (double) store.regions();
            case DISK -> TopPage.usedShare(store);
            case WRITE -> store.writeRate();
            case READ -> store.readRate();
        };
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

    String footer() {
        String sort = order.name().toLowerCase(Locale.ROOT);
        return "q quit  s sort: " + sort + (paused ? "  p resume" : "  p pause") + "  ? help";
    }
}
