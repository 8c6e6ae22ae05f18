/**
 * The running cluster in PD's encodings: what is stored of it, as protobuf and JSON, becomes the
 * state of scheduling and comes out again.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.cluster.StoreDirectory}. The nouns of gRPC and HTTP
 * use it; it knows none of them.
 */
package org.pdtoolkit.cluster.record;
