package org.pdtoolkit.kv;

/**
 * Receives auth changes and logins in Raft log order. Called on the "apply" thread; must not block.
 */
public interface AuthListener {
    AuthListener NONE =
            new AuthListener() {
                @Override
                public void onChanged(AuthChange change, AuthControl.Changed changed) {}

                @Override
                public void onReplaced() {}
            };

    /** Called after a change was applied. */
    void onChanged(AuthChange change, AuthControl.Changed changed);

    /** Called after a snapshot replaced the auth state, which may have changed in any way. */
    void onReplaced();
}
