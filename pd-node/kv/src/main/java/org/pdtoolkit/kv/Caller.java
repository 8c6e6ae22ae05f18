package org.pdtoolkit.kv;

/**
 * The client that made a request, as recorded in the Raft log. Internal requests have no caller and
 * skip permission checks.
 *
 * @param user the user name; empty for an unauthenticated client
 * @param authRevision the {@link AuthView#revision} at authentication, or 0 for an unauthenticated
 *     client. The request is rejected if this is outdated when it is applied
 */
public record Caller(String user, long authRevision) {
    public static final Caller ANONYMOUS = new Caller("", 0);

    public boolean isAnonymous() {
        return authRevision == 0;
    }
}
