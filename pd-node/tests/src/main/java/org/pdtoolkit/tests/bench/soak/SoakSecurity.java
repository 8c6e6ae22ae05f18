package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;

/** Mutual TLS and roles, set up as in the guides. */
final class SoakSecurity {
    /** The certificate of the simulated stores and of most gRPC and etcd clients. */
    static final String STORE = "store";

    /** The certificate for PD's HTTP API. */
    static final String OPERATOR = "operator";

    /** The certificate of the bursts, which include snapshots. */
    static final String ADMIN = "admin";

    private static final String CONFIG =
            """
            peer-cert-allowed-cn = ["pd1", "pd2", "pd3"]

            [security.roles]
            admin = ["cert:admin"]
            operator = ["cert:operator"]
            store = ["cert:store"]
            member = ["cert:pd1", "cert:pd2", "cert:pd3"]
            """;

    private final Path certificates;
    private final Path config;

    /** The JDK reuses a connection only with the same factory. */
    private final Map<String, SSLSocketFactory> factories = new ConcurrentHashMap<>();

    SoakSecurity(Path directory) throws IOException {
        certificates = directory.resolve("tls");
        config = Files.writeString(directory.resolve("pd.toml"), CONFIG);
    }

    void issueCertificates(Path launcher) {
        List<String> command =
                new ArrayList<>(
                        List.of(launcher.toString(), "certs", "init", certificates.toString()));
        SoakCluster.MEMBERS.forEach(name -> command.add("--member=" + name + "=127.0.0.1"));
        List.of(ADMIN, OPERATOR, STORE).forEach(name -> command.add("--client=" + name));
        try (NodeProcess tool =
                new NodeProcess("certs", config.resolveSibling("certs.log"), command)) {
            tool.start();
            if (tool.await(Await.SECONDS) != 0) {
                throw new IllegalStateException("pd-node certs failed: " + tool.output());
            }
        }
    }

    TlsFiles files(String name) {
        return new TlsFiles(
                certificates.resolve(name + ".pem"),
                certificates.resolve(name + "-key.pem"),
                Optional.of(certificates.resolve("ca.pem")));
    }

    Path config() {
        return config;
    }

    SSLSocketFactory sockets(String client) {
        return factories.computeIfAbsent(
                client, name -> TlsContexts.jdkClient(files(name)).getSocketFactory());
    }
}
