/**
 * A member's startup options, and the decision to bootstrap a cluster, join one or restart. Start
 * with {@link org.pdtoolkit.member.start.StartDecision}.
 */
package org.pdtoolkit.member.start;
