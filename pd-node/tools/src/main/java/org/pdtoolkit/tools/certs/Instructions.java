package org.pdtoolkit.tools.certs;

import java.nio.file.Path;
import java.util.List;

/** Formats the configuration that uses new certificates. */
final class Instructions {
    private static final String MEMBER =
            """

            # %1$s: copy ca.pem, %1$s.pem and %1$s-key.pem to /etc/pd-node/tls, readable by the
            # user pd-node, and put this in /etc/pd-node/%1$s.toml:
            client-urls = "https://%2$s:2379"
            peer-urls = "https://%2$s:2380"
            advertise-client-urls = "https://%3$s:2379"
            advertise-peer-urls = "https://%3$s:2380"
            [security]
            cacert-path = "/etc/pd-node/tls/ca.pem"
            cert-path = "/etc/pd-node/tls/%1$s.pem"
            key-path = "/etc/pd-node/tls/%1$s-key.pem"
            """;

    private static final String SERVER =
            """

            # %1$s: copy ca.pem, %1$s.pem and %1$s-key.pem to /etc/tikv/tls, and put this in
            # TiKV's file (in TiDB's: cluster-ssl-ca, cluster-ssl-cert and cluster-ssl-key):
            [security]
            ca-path = "/etc/tikv/tls/ca.pem"
            cert-path = "/etc/tikv/tls/%1$s.pem"
            key-path = "/etc/tikv/tls/%1$s-key.pem"
            """;

    private static final String CLIENT =
            """

            # %s:
            pdctl -u https://%s:2379 --cacert %s --cert %s --key %s health
            """;

    private Instructions() {}

    static String of(CertDirectory directory, List<Subject> subjects) {
        String pd =
                subjects.stream()
                        .filter(subject -> subject.kind() == Subject.Kind.MEMBER)
                        .map(Instructions::host)
                        .findFirst()
                        .orElse("HOST");
        StringBuilder text = new StringBuilder();
        for (Subject subject : subjects) {
            String name = subject.name();
            text.append(
                    switch (subject.kind()) {
                        case MEMBER -> MEMBER.formatted(name, listen(subject), host(subject));
                        case SERVER -> SERVER.formatted(name);
                        case CLIENT ->
                                CLIENT.formatted(
                                        name,
                                        pd.startsWith("[") ? "'" + pd + "'" : pd,
                                        word(directory.certificateFile(CertDirectory.CA)),
                                        word(directory.certificateFile(name)),
                                        word(directory.keyFile(name)));
                    });
        }
        return text
                + "\n# Keep ca-key.pem off the servers: it can sign a certificate for any name.\n";
    }

    /** Returns the first host as written in a URL. The name replaces a wildcard. */
    private static String host(Subject subject) {
        String host = subject.hosts().get(0).replace("*", subject.name());
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Returns the host of the listen URLs, which must be an IP address. */
    private static String listen(Subject subject) {
        String host = host(subject);
        return host.matches("[0-9.]+|\\[.*") ? host : "0.0.0.0";
    }

    /** Quotes a path for the shell, if necessary. */
    private static String word(Path file) {
        String text = file.toString();
        return text.matches("[\\w./@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
