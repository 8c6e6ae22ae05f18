package org.pdtoolkit.storage.h2;

import org.pdtoolkit.storage.support.Fuse;

/**
 * The objects shared by the log, ordered and snapshot stores of one storage.
 *
 * @param opener the function that opens files; tests replace it to inject faults
 */
record StoreContext(H2Options options, BlockFile.Opener opener, Fuse fuse) {}
