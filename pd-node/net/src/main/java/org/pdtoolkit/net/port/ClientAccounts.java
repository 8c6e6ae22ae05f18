package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.grpc.ServerCall;

/** The {@link ClientMemory} accounts of one connection. */
record ClientAccounts(
        ClientMemory.Account calls, ClientMemory.Account watches, ClientMemory.Account buffers) {
    static final Attributes.Key<ClientAccounts> KEY = Attributes.Key.create("client-accounts");

    static ClientAccounts open(Object client) {
        return new ClientAccounts(
                ClientMemory.CALLS.account(client),
                ClientMemory.WATCHES.account(client),
                ClientMemory.BUFFERS.account(client));
    }

    /** Returns the accounts of a call. A call of the gateway has its HTTP connection to itself. */
    static ClientAccounts of(ServerCall<?, ?> call) {
        ClientAccounts accounts = call.getAttributes().get(KEY);
        return accounts == null ? open("json-gateway") : accounts;
    }
}
