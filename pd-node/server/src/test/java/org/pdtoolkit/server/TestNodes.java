package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;

/** The steps that the fixtures share to start complete nodes in this process. */
final class TestNodes {
    /** A request for pdpb.PD/Bootstrap with one store and one region. */
    static final String BOOTSTRAP =
            "store { id: 1 address: 'mock://1' version: '8.5.0' }"
                    + " region { id: 100 peers { id: 101 store_id: 1 } }";

    private TestNodes() {}

    /** Returns a loopback URL with a free port. */
    static String url(String scheme) {
        return scheme + "://127.0.0.1:" + Ports.free(1);
    }

    /** Returns the flags of a member with slow elections and cheap password hashes. */
    static List<String> flags(
            String name, Path dataDir, String clientUrl, String peerUrl, List<String> more) {
        List<String> flags = new ArrayList<>(more);
        flags.add("--name=" + name);
        flags.add("--data-dir=" + dataDir);
        flags.add("--client-urls=" + clientUrl);
        flags.add("--peer-urls=" + peerUrl);
        flags.add("--bcrypt-cost=4");
        flags.addAll(Elections.SLOW);
        return flags;
    }

    /** Returns the configuration for a command line, which must be valid. */
    static NodeConfig load(List<String> flags) {
        LoadResult loaded = ConfigLoader.load(flags.toArray(String[]::new), Map.of());
        return assertInstanceOf(LoadResult.Start.class, loaded, loaded::toString).config();
    }

    /** Waits until the client's node knows a leader, and returns the cluster id. */
    static String awaitClusterId(ApiClient client) {
        return Await.value(
                        "a leader",
                        () -> client.call("pdpb.PD/GetMembers", ""),
                        members -> members.text().contains(" leader {"))
                .field("cluster_id");
    }

    /** Repeats a request until it succeeds. */
    static ApiClient.Response awaitOk(ApiClient client, String endpoint, String request) {
        return Await.value(endpoint, () -> client.call(endpoint, request), ApiClient.Response::ok);
    }
}
