package org.pdtoolkit.wire;

/**
 * The definition of one catalogue entry.
 *
 * @param code stable identifier, {@code PD-nnnn}; never reused for another error
 * @param pattern the message, as a {@link java.util.Formatter} pattern
 * @param hint how to resolve the error
 */
public record ErrorDefinition(String code, ErrorForm form, String pattern, String hint) {}
