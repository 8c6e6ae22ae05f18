/**
 * The gRPC handlers for member discovery and ID allocation. Start with {@link
 * org.pdtoolkit.pdapi.grpc.member.MemberCalls}.
 */
package org.pdtoolkit.pdapi.grpc.member;
