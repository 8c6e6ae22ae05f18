package org.pdtoolkit.units;

/**
 * A value of a file that a user has written, with its line for error messages.
 *
 * @param content a {@code Map} or {@code List} of {@code Located}, a scalar, or null
 */
public record Located(Object content, int line) {}
