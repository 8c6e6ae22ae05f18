/**
 * The wait of a member that a migration has started before its data. Start with {@link Standby}.
 */
package org.pdtoolkit.tools.standby;
