/**
 * Which old versions of the data the stores may throw away: the safe points of garbage collection
 * and the barriers that hold them back.
 *
 * <p>Pure: a state and a request go in, the next state or a refusal comes out. The code that stores
 * the state writes what has changed. Start with {@link org.pdtoolkit.placement.gc.GcRules}.
 */
package org.pdtoolkit.placement.gc;
