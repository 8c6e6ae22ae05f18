package org.pdtoolkit.server.rest;

/** The HTTP pages of one noun: members, stores, regions. */
public interface Pages {
    /** Adds their routes, with full paths. */
    void addTo(Router router);
}
