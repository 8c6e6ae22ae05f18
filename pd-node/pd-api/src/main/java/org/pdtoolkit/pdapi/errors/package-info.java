/**
 * Converts failures from the placement layer and from handlers into the error codes and messages
 * that PD's clients expect. Start with {@link org.pdtoolkit.pdapi.errors.PlacementErrorRows}.
 */
package org.pdtoolkit.pdapi.errors;
