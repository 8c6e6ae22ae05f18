/** Reads TiKV's configuration from the stores' status servers, stores it and applies it. */
package org.pdtoolkit.cluster.store;
