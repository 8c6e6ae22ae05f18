package org.pdtoolkit.net.rest;

/** The HTTP endpoints of one resource, such as members, stores or regions. */
public interface HttpEndpoints {
    /** Registers the endpoints under their full paths. */
    void addTo(Router router);
}
