/** What gRPC services share: how calls end, and connections to the other members. */
package org.pdtoolkit.net.grpc;
