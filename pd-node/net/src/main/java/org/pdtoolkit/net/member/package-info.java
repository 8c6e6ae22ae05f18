/**
 * Decides how to reach the client port of a member, for gRPC and HTTP (ADR 0032). Start with {@link
 * org.pdtoolkit.net.member.MemberDialer}.
 */
package org.pdtoolkit.net.member;
