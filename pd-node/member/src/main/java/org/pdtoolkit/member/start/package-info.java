/**
 * What a member starts from: its options, and the decision to found a cluster, join one or restart.
 * Start with {@link org.pdtoolkit.member.start.StartDecision}.
 */
package org.pdtoolkit.member.start;
