package org.pdtoolkit.ctl.bundle;

/** A part of a bundle that could not be collected. */
public record MissingPart(String what, String why) {}
