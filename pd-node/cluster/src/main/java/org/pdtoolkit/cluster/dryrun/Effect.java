package org.pdtoolkit.cluster.dryrun;

/**
 * One value that a request would change. The values are JSON trees.
 *
 * @param before null if the request creates the object
 * @param after null if the request deletes the object
 */
public record Effect(String name, Object before, Object after) {}
