package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code certs renew}. */
@Command(
        name = "renew",
        description =
                "Replaces certificates with ones that expire later. Keys, names and hosts stay the"
                        + " same, so only the certificate files have to be copied again."
                        + " Certificates remain valid when their CA is renewed.",
        footer = "Example: pd-node certs renew tls pd1 pd2 pd3")
final class RenewCommand extends DirectoryCommand {
    @Parameters(
            index = "1..*",
            paramLabel = "[NAME...]",
            hideParamSyntax = true,
            description = "Certificates to renew; ca is the CA. Default: all except the CA.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--days",
            paramLabel = "N",
            description =
                    "Days from now for which the certificates are valid. Default: "
                            + DAYS
                            + ", and "
                            + CA_DAYS
                            + " for the CA.")
    private Integer days;

    @Override
    void run(CertDirectory directory, PrintStream out)
            throws IOException, GeneralSecurityException {
        Authority authority = directory.authority();
        // Sign everything before writing anything, so that a wrong name changes no file.
        Map<String, X509Certificate> renewed = new LinkedHashMap<>();
        List<String> leaves = new ArrayList<>(names.isEmpty() ? directory.names() : names);
        if (leaves.removeIf(CertDirectory.CA::equals)) {
            X509Certificate old = load(directory, CertDirectory.CA, authority);
            X509Certificate ca = authority.renew(old, after(days == null ? CA_DAYS : days));
            authority = new Authority(ca, authority.key());
            renewed.put(CertDirectory.CA, ca);
        } else if (leaves.isEmpty()) {
            throw CertDirectory.refusal(
                    directory.path() + " has only the CA; give the name ca to renew it");
        }
        if (!leaves.isEmpty()) {
            Instant end = within(authority, after(days == null ? DAYS : days));
            for (String name : leaves) {
                renewed.put(name, authority.renew(load(directory, name, authority), end));
            }
        }
        for (Map.Entry<String, X509Certificate> one : renewed.entrySet()) {
            directory.replace(one.getKey(), one.getValue());
            out.println(
                    "renewed "
                            + directory.certificateFile(one.getKey())
                            + ", valid until "
                            + expiry(one.getValue()));
        }
        out.println("next: copy these files to their hosts. pd-node loads them without a restart.");
    }

    /** Loads a certificate of this CA. Renewing any other would grant access to its owner. */
    private X509Certificate load(CertDirectory directory, String name, Authority authority) {
        try {
            Subject.checkName(name);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage());
        }
        if (!Files.exists(directory.certificateFile(name))) {
            throw CertDirectory.refusal(
                    directory.certificateFile(name)
                            + " does not exist; 'pd-node certs list' shows the names");
        }
        X509Certificate certificate = directory.certificate(name);
        try {
            certificate.verify(authority.certificate().getPublicKey());
        } catch (GeneralSecurityException e) {
            throw CertDirectory.refusal(
                    directory.certificateFile(name)
                            + " was not signed with "
                            + directory.keyFile(CertDirectory.CA)
                            + ", so nothing was renewed; name only certificates of this CA");
        }
        return certificate;
    }
}
