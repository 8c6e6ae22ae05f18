/**
 * gRPC calls for region heartbeats, region lookups and the region sync between members.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.region.RegionHeartbeatStream} for stores, {@link
 * org.pdtoolkit.pdapi.grpc.region.RegionCalls} for clients and {@link
 * org.pdtoolkit.pdapi.grpc.region.SyncCalls} for followers.
 */
package org.pdtoolkit.pdapi.grpc.region;
