package org.pdtoolkit.ctl.render;

import org.pdtoolkit.ctl.client.Json;

/** A record that is its own JSON. */
public interface RecordView extends View {
    @Override
    default Object tree() {
        return Json.tree(this);
    }
}
