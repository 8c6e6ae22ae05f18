package org.pdtoolkit.storage.h2;

import org.pdtoolkit.storage.support.Fuse;

/**
 * The objects shared by the log, ordered and snapshot stores of one storage.
 *
 * @param opener opens the files; tests use it to inject faults
 */
record StoreContext(H2Options options, BlockFile.Opener opener, Fuse fuse) {}
