package org.pdtoolkit.storage;

/**
 * A configuration option of a backend.
 *
 * @param name the key without the backend's prefix, in lower case with dashes
 * @param defaultValue the default value as a string
 * @param description one sentence that includes the unit and the allowed range
 */
public record StorageOption(String name, String defaultValue, String description) {}
