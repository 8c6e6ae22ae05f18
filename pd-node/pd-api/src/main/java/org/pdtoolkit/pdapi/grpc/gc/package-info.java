/**
 * The current and legacy RPCs for GC safe points and barriers.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.gc.GcCalls}.
 */
package org.pdtoolkit.pdapi.grpc.gc;
