package org.pdtoolkit.net.rest;

/** The HTTP pages of one noun: members, stores, regions. */
public interface HttpEndpoints {
    /** Adds their routes, with full paths. */
    void addTo(Router router);
}
