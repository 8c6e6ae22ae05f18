package org.pdtoolkit.ctl.render;

import org.pdtoolkit.ctl.client.Json;

/** A view whose raw form is a JSON document, usually a response of the server. */
public interface ResponseView extends View {
    @Override
    default Object tree() {
        return Json.parse(raw());
    }
}
