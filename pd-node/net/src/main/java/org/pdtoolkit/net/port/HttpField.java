package org.pdtoolkit.net.port;

/** An HTTP header. Names are case-insensitive. */
public record HttpField(String name, String value) {}
