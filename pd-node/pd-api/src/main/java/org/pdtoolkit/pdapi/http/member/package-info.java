/**
 * The HTTP endpoints for members, leadership, health probes and local TSO allocators. Start with
 * {@link org.pdtoolkit.pdapi.http.member.MemberEndpoints}.
 */
package org.pdtoolkit.pdapi.http.member;
