package org.pdtoolkit.server.start.discovery;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.member.start.NodeStartException;

/**
 * Thrown if the registry already has the expected number of initial members and this node is not
 * one of them.
 */
public final class ClusterFullException extends NodeStartException {
    private static final long serialVersionUID = 1L;

    private final transient Map<String, List<String>> initialMembers;

    ClusterFullException(String message, Map<String, List<String>> initialMembers) {
        super(message);
        this.initialMembers = initialMembers;
    }

    /** Returns the peer URLs of the initial members, by name. */
    public Map<String, List<String>> initialMembers() {
        return initialMembers;
    }
}
