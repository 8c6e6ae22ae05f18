/** The HTTP endpoints for this member's own history. PD does not have them. */
package org.pdtoolkit.pdapi.http.history;
