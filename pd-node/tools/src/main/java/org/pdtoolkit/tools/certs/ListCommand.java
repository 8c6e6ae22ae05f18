package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.io.PrintStream;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.units.CertificateChains;
import picocli.CommandLine.Command;

/** Implements {@code certs list}. */
@Command(
        name = "list",
        description = "Shows the expiry and the hosts of each certificate. Needs no keys.",
        footer = "Example: pd-node certs list tls")
final class ListCommand extends DirectoryCommand {
    @Override
    void run(CertDirectory directory, PrintStream out) throws IOException {
        List<String> names = new ArrayList<>(List.of(CertDirectory.CA));
        names.addAll(directory.names());
        int width = names.stream().mapToInt(String::length).reduce(4, Math::max);
        String format = "%-" + width + "s  %-10s  %-9s  %s";
        List<String> rows = new ArrayList<>();
        rows.add(format.formatted("NAME", "EXPIRES", "DAYS LEFT", "HOSTS"));
        for (String name : names) {
            X509Certificate certificate = directory.certificate(name);
            Duration left = Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
            rows.add(
                    format.formatted(
                            name,
                            expiry(certificate),
                            left.isNegative() ? "expired" : left.toDays(),
                            String.join(",", CertificateChains.hosts(certificate))));
        }
        rows.forEach(row -> out.println(row.stripTrailing()));
    }
}
