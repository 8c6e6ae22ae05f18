package org.pdtoolkit.ctl.command.live;

import org.pdtoolkit.ctl.render.Sections;

/** One level of {@code top}: the cluster, a store or a region. No method waits for PD. */
interface TopView extends AutoCloseable {
    /** Handles a key that is not common to all views. */
    void press(int key);

    /** Returns the view of the selected row, or {@code null} if there is none. */
    default TopView open() {
        return null;
    }

    /** Returns the filter that has been applied, or {@code null} if the view has no rows. */
    default TopFilter filter() {
        return null;
    }

    default void setFilter(TopFilter filter) {}

    /** Takes the responses that have arrived, and returns whether there were any. */
    boolean refresh(boolean paused);

    /** Returns the name of the sort order, or an empty string if the view has no rows. */
    default String order() {
        return "";
    }

    void addTo(Sections sections, TopPage page);

    @Override
    default void close() {}
}
