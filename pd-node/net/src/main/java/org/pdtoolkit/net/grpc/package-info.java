/** Code shared by the gRPC services: completing unary calls, and channels to other members. */
package org.pdtoolkit.net.grpc;
