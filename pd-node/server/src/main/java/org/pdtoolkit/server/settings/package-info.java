/**
 * Connects a member's own configuration with the replicated settings: initializes a new cluster
 * from the file, and builds the response of {@code GET /config}. Start with {@link
 * org.pdtoolkit.server.settings.SettingsSeed}.
 */
package org.pdtoolkit.server.settings;
