package org.pdtoolkit.tools.bbolt;

import java.io.IOException;
import org.pdtoolkit.bytes.Bytes;

/** Receives the entries of a bucket in ascending key order. */
public interface EntrySink {
    void entry(Bytes key, Bytes value) throws IOException;
}
