/**
 * Codecs and validation for stored records, mainly the config record and its settings.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.record.ConfigTable}, which lists every replicated
 * setting, and {@link org.pdtoolkit.cluster.record.ConfigDocument}, which holds their values.
 */
package org.pdtoolkit.cluster.record;
