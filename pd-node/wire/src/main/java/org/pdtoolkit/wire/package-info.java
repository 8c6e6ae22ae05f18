/**
 * The wire contract with clients: messages and stubs generated from {@code src/main/proto}, the
 * error catalogues, the reported versions, and Go-compatible value formats.
 *
 * <p>Start with {@link org.pdtoolkit.wire.ErrorCatalogue}. This package must not depend on raft, kv
 * or placement. Generated packages are named after their proto package, such as {@code
 * org.pdtoolkit.wire.pdpb} and {@code org.pdtoolkit.wire.metapb}.
 */
package org.pdtoolkit.wire;
