/**
 * gRPC calls that split and scatter regions.
 *
 * <p>{@link org.pdtoolkit.pdapi.grpc.operator.SplitCalls} serves stores, and {@link
 * org.pdtoolkit.pdapi.grpc.operator.OperatorCalls} serves TiDB, BR and Lightning.
 */
package org.pdtoolkit.pdapi.grpc.operator;
