/**
 * The backend-independent stream format for all data of a storage, and its encoder. The running
 * node uses it to stream snapshots, and the offline tools use it to export and import.
 *
 * <p>Start with {@link org.pdtoolkit.member.content.ContentFormat}.
 */
package org.pdtoolkit.member.content;
