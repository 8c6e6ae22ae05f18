package org.pdtoolkit.ctl.bundle;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.ctl.client.Json;

/** An HTTP response that is computed from a bundle. The body may be produced as it is read. */
record Reply(int status, InputStream body) {
    static Reply of(int status, String body) {
        return new Reply(status, new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)));
    }

    static Reply json(Object tree) {
        return of(200, Json.pretty(tree));
    }

    /** Returns the response for an object that did not exist, such as {@code store 7}. */
    static Reply notFound(String object) {
        return of(404, Json.compact(object + " not found"));
    }
}
