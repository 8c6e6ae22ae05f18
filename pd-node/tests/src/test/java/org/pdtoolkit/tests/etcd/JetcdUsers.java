package org.pdtoolkit.tests.etcd;

import static org.pdtoolkit.tests.etcd.JetcdClients.bytes;
import static org.pdtoolkit.tests.etcd.JetcdClients.get;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.pdtoolkit.tests.support.Await;

/**
 * Creates the users root and alice, and removes them on close. Alice may read and write keys under
 * {@code a/}, read keys under {@code b/}, and write the key {@code w}.
 *
 * <p>All clients first connect to the same member, so each sees the others' changes.
 */
final class JetcdUsers implements AutoCloseable {
    private final JetcdClients clients;
    private final String first;
    private final AtomicInteger logins = new AtomicInteger();
    private final Client anonymous;
    private final Client root;
    private final Client alice;

    /**
     * Creates the users.
     *
     * @param first the member that the clients use while it is up
     */
    JetcdUsers(JetcdClients clients, String first) throws Exception {
        this.clients = clients;
        this.first = first;
        anonymous = clients.clientFrom(first).build();
        Auth auth = anonymous.getAuthClient();
        get(auth.userAdd(bytes("root"), bytes("root's")));
        get(auth.userGrantRole(bytes("root"), bytes("root")));
        get(auth.userAdd(bytes("alice"), bytes("alice's")));
        get(auth.roleAdd(bytes("role")));
        grant(auth, "a/", "b/", Permission.Type.READWRITE);
        grant(auth, "b/", "c/", Permission.Type.READ);
        grant(auth, "w", "", Permission.Type.WRITE);
        get(auth.userGrantRole(bytes("alice"), bytes("role")));
        get(auth.authEnable());
        root = client("root", "root's");
        alice = client("alice", "alice's");
    }

    private static void grant(Auth auth, String key, String end, Permission.Type type)
            throws Exception {
        get(auth.roleGrantPermission(bytes("role"), bytes(key), bytes(end), type));
    }

    /** Returns a client that does not authenticate. */
    Client anonymous() {
        return anonymous;
    }

    Client root() {
        return root;
    }

    Client alice() {
        return alice;
    }

    /** Returns a client that authenticates on demand. */
    Client client(String user, String password) {
        return clients.clientFrom(first)
                .user(bytes(user))
                .password(bytes(password))
                .authInterceptors(counter())
                .build();
    }

    private ClientInterceptor counter() {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                logins.incrementAndGet();
                return next.newCall(method, options);
            }
        };
    }

    /** Returns the number of authentication attempts by all clients. */
    int logins() {
        return logins.get();
    }

    @Override
    public void close() {
        await(root.getAuthClient().authDisable());
        root.close();
        alice.close();
        Auth auth = anonymous.getAuthClient();
        await(auth.userDelete(bytes("root")));
        await(auth.userDelete(bytes("alice")));
        await(auth.roleDelete(bytes("role")));
        anonymous.close();
    }

    private static void await(CompletableFuture<?> call) {
        call.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
    }
}
