/**
 * Users, roles, permissions and alarms, which together determine whether a request is allowed.
 *
 * <p>Auth state and alarms are replicated and stored in the {@code META} space. {@link
 * org.pdtoolkit.kv.auth.AuthState} is an immutable state, {@link org.pdtoolkit.kv.auth.AuthRules}
 * computes the next state, {@link org.pdtoolkit.kv.auth.AuthStore} holds the current one, and
 * {@link org.pdtoolkit.kv.auth.OpAccess} checks operations against it.
 *
 * <p>Deterministic. Start with {@code AuthState}. May import the root package, {@code codec},
 * {@code txn} and the storage SPI.
 */
package org.pdtoolkit.kv.auth;
