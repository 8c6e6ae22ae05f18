package org.pdtoolkit.net.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.net.tls.CertificateChecks.Usage;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/**
 * The certificate of one of this member's ports, with what others expect of it. This is the one
 * check of the files, for a start, {@code --config-check}, a reload and a change. The public
 * methods read the current files.
 *
 * @param hosts the hosts under which others reach the port
 * @param callsMembers whether members use these files to connect to each other. They then verify
 *     the certificate with the same CA file, as a server's and as a client's
 */
public record OwnCertificate(TlsFiles files, List<String> hosts, boolean callsMembers) {
    /** The explanation of a plaintext connection to a TLS port. */
    public static final String PLAINTEXT =
            "the other side does not use TLS; the URL must be https:// on both sides";

    private static final String VALIDITY = "validity";

    /**
     * Returns the reasons for which others would reject the certificate.
     *
     * @throws TlsFileException if a file is invalid
     */
    public List<String> problems(Instant now) {
        return problems(PemFile.read(files.certificate()).certificates(), authorities(), now);
    }

    List<String> problems(
            List<X509Certificate> chain, List<X509Certificate> authorities, Instant now) {
        return findings(chain, authorities, now).values().stream().distinct().toList();
    }

    /**
     * Returns why a member that works with {@code working} would not work with {@code next}. A
     * problem that both have does not count, because the member evidently does not depend on it,
     * but an expiry does.
     */
    List<String> regressions(TlsMaterial working, TlsMaterial next, Instant now) {
        Map<String, String> found = findings(next.chain(), next.authorities(), now);
        Set<String> tolerated = findings(working.chain(), working.authorities(), now).keySet();
        found.keySet().removeIf(check -> !check.equals(VALIDITY) && tolerated.contains(check));
        String name = CommonName.of(next.chain().get(0));
        if (!allowsName(name) && allowsName(CommonName.of(working.chain().get(0)))) {
            found.put(
                    "name",
                    describe(
                            "has the common name '"
                                    + name
                                    + "', which cert-allowed-cn does not list"));
        }
        return found.values().stream().distinct().toList();
    }

    /** Returns whether members with the same settings accept this common name from a member. */
    public boolean allowsName(String name) {
        Set<String> allowed = files.rules().names();
        return !callsMembers
                || files.authority().isEmpty()
                || allowed.isEmpty()
                || allowed.contains(name);
    }

    /** Returns the problems by the name of their check. */
    private Map<String, String> findings(
            List<X509Certificate> chain, List<X509Certificate> authorities, Instant now) {
        X509Certificate leaf = chain.get(0);
        Map<String, Optional<String>> checks = new LinkedHashMap<>();
        checks.put(VALIDITY, CertificateChecks.validity(chain, authorities, now));
        checks.put("serverAuth", CertificateChecks.usage(leaf, Usage.SERVER));
        if (callsMembers && !authorities.isEmpty()) {
            checks.put("clientAuth", CertificateChecks.usage(leaf, Usage.CLIENT));
            checks.put("digitalSignature", CertificateChecks.signature(leaf));
            checks.put("issuer", CertificateChecks.issuer(chain, authorities));
        }
        hosts.forEach(host -> checks.put("host " + host, CertificateChecks.host(leaf, host)));
        Map<String, String> found = new LinkedHashMap<>();
        checks.forEach(
                (check, result) -> result.ifPresent(text -> found.put(check, describe(text))));
        return found;
    }

    private String describe(String problem) {
        return "the certificate " + files.certificate() + " " + problem;
    }

    /**
     * Summarizes the certificate.
     *
     * @throws TlsFileException if a file is invalid
     */
    public CertificateSummary summary() {
        return CertificateSummary.of(
                PemFile.read(files.certificate()).certificates(), authorities());
    }

    private List<X509Certificate> authorities() {
        return files.authority().map(file -> PemFile.read(file).certificates()).orElse(List.of());
    }

    /** Explains a failed handshake. Reads the files if the other side rejected this member. */
    public String explain(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return PLAINTEXT;
        }
        String message = String.valueOf(failure.getMessage());
        if (failure.getCause() instanceof CertificateParsingException unreadable) {
            return "the other side's certificate is invalid: "
                    + CertificateChains.parsingProblem(unreadable);
        }
        if (message.contains("Empty client certificate chain")) {
            return "the other side sent no client certificate; it needs one that is signed by a CA"
                    + " in "
                    + files.authority().orElseThrow();
        }
        if (!message.matches(".*Received fatal alert: \\w*(certificate|unknown_ca).*")) {
            return message;
        }
        String rejected = "the other side rejected this member's certificate: ";
        try {
            List<String> problems = problems(Instant.now());
            if (!problems.isEmpty()) {
                return rejected + String.join("; ", problems);
            }
        } catch (TlsFileException e) {
            return rejected + e.getMessage();
        }
        return rejected
                + "check that it trusts the CA of "
                + files.certificate()
                + ", connects to one of its hosts, and allows the common name '"
                + CommonName.ofFile(files.certificate()).orElse("")
                + "' (cert-allowed-cn)";
    }
}
