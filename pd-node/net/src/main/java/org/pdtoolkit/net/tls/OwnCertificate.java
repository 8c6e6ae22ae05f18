package org.pdtoolkit.net.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.net.tls.CertificateChecks.Usage;

/**
 * The certificate of one of this member's ports, with what others expect of it. The methods read
 * the current files.
 *
 * @param hosts the hosts under which others reach the port
 * @param callsMembers whether members use these files to connect to each other. They then verify
 *     the certificate with the same CA file, as a server's and as a client's
 */
public record OwnCertificate(TlsFiles files, List<String> hosts, boolean callsMembers) {
    /** The explanation of a plaintext connection to a TLS port. */
    public static final String PLAINTEXT =
            "the other side does not use TLS; the URL must be https:// on both sides";

    /**
     * Returns the reasons for which others would reject the certificate.
     *
     * @throws TlsFileException if a file is invalid
     */
    public List<String> problems(Instant now) {
        List<X509Certificate> chain = PemFile.read(files.certificate()).certificates();
        List<X509Certificate> authorities = authorities();
        X509Certificate leaf = chain.get(0);
        List<Optional<String>> found = new ArrayList<>();
        found.add(
                CertificateChecks.validity(
                        CertificateChecks.verifiedChain(chain, authorities), now));
        found.add(CertificateChecks.usage(leaf, Usage.SERVER));
        if (callsMembers && !authorities.isEmpty()) {
            found.add(CertificateChecks.usage(leaf, Usage.CLIENT));
            found.add(CertificateChecks.issuer(chain, authorities));
        }
        hosts.forEach(host -> found.add(CertificateChecks.host(leaf, host)));
        return found.stream()
                .flatMap(Optional::stream)
                .distinct()
                .map(problem -> "the certificate " + files.certificate() + " " + problem)
                .toList();
    }

    /**
     * Returns when the certificate or one of its issuers expires.
     *
     * @throws TlsFileException if a file is invalid
     */
    public Instant expiry() {
        return CertificateChecks.expiry(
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
