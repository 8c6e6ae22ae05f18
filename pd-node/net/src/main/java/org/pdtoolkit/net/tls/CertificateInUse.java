package org.pdtoolkit.net.tls;

import java.time.Instant;
import java.util.List;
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
        return context.clients().list(context.material().authorities());
    }
}
