package org.pdtoolkit.ctl.render;

/** A record that is its own JSON. */
public interface RecordView extends View {
@Override default Object tree() { return Json.tree(this); }
}
