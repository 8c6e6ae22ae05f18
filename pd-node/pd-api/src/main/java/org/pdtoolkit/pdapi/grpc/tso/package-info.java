/**
 * The timestamp RPCs. Start with {@link org.pdtoolkit.pdapi.grpc.tso.TsoStream}. The fast path,
 * which {@code --tso-fast-path=false} turns off, is {@link
 * org.pdtoolkit.pdapi.grpc.tso.TsoMessages}.
 */
package org.pdtoolkit.pdapi.grpc.tso;
