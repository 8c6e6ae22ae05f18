package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.io.InputStream;

/** Streams a response body that may be too large to hold in memory. */
public interface BodyReader {
    /**
     * Reads the body. Called again from the start if the connection fails midway and the request is
     * retried.
     */
    void read(InputStream body) throws IOException;
}
