package org.pdtoolkit.net.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.net.tls.CertificateChecks.Usage;
import org.pdtoolkit.units.CertificateSummary;

/**
 * The certificate that a running member presents, which may differ from the files on its disk.
 * Thread-safe.
 */
public final class CertificateInUse {
    private final ReloadingSslContext context;
    private final OwnCertificate own;

    CertificateInUse(ReloadingSslContext context, OwnCertificate own) {
        this.context = context;
        this.own = own;
    }

    /** Loads the files if they have changed, or logs why it does not. Blocks on them. */
    public void poll() {
        context.current();
    }

    public CertificateSummary summary() {
        TlsMaterial material = context.material();
        return CertificateSummary.of(material.chain(), material.authorities());
    }

    /** Returns the fingerprints of earlier certificates, which open connections may still use. */
    public List<String> earlier() {
        return context.earlier();
    }

    /** Returns the common name. */
    public String name() {
        return CommonName.of(context.material().chain().get(0));
    }

    /** Returns the reasons for which others reject the certificate. */
    public List<String> problems() {
        TlsMaterial material = context.material();
        return own.problems(material.chain(), material.authorities(), Instant.now());
    }

    /** Returns whether the last {@link #poll} has refused the files on the disk. */
    public boolean refusesFiles() {
        return context.refusesFiles();
    }

    /** Returns why the member could not come back with the files on its disk. Blocks on them. */
    public List<String> restartProblems() {
        return context.restartProblems(own);
    }

    /** Returns the clients of the client ports with these files, the earliest expiry first. */
    public List<PresentedCertificates.Client> clients() {
        TlsMaterial material = context.material();
        return context.clients()
                .list(
                        material.authorities(),
                        chain -> material.trustManager().refusal(chain, Usage.CLIENT).isPresent());
    }

    /** Returns the chain that the next handshake presents. Blocks on the files. */
    public List<X509Certificate> chain() {
        return context.present().chain();
    }

    /**
     * Returns a function that says why a new connection with the present files would refuse the
     * other side's chain. Blocks on the files.
     *
     * @param ofClient whether the other side opens the connection
     */
    public Function<List<X509Certificate>, Optional<String>> judge(boolean ofClient) {
        return judge(ofClient, Set.of());
    }

    private Function<List<X509Certificate>, Optional<String>> judge(
            boolean ofClient, Set<String> roleNames) {
        TlsMaterial present = context.present();
        if (ofClient && present.authorities().isEmpty()) {
            return chain -> Optional.empty();
        }
        RuleCheckingTrustManager trust = present.trustManager().limitedTo(roleNames);
        return chain -> trust.refusal(chain, ofClient ? Usage.CLIENT : Usage.SERVER);
    }

    /** Like {@link #judge(boolean)}, for a caller of the peer port, which roles may limit. */
    public Function<List<X509Certificate>, Optional<String>> judgePeerCaller() {
        return judge(true, context.peerNames());
    }

    /** Returns an object that is replaced whenever other files are loaded. */
    public Object version() {
        return context.material();
    }
}
