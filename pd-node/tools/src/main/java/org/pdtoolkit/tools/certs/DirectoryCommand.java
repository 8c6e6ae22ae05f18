package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineCommand;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.units.TlsFileException;
import picocli.CommandLine.Parameters;

/** The base class of the {@code certs} subcommands, which all work on one directory. */
abstract class DirectoryCommand extends OfflineCommand {
    static final int DAYS = 730;
    static final int CA_DAYS = 3650;
    private static final int DAYS_MAX = 36500;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Directory of the CA and its certificates.")
    private Path path;

    abstract void run(CertDirectory directory, PrintStream out)
            throws IOException, GeneralSecurityException;

    @Override
    public final Integer call() throws IOException {
        try {
            run(new CertDirectory(path), streams().out());
        } catch (TlsFileException e) {
            if (FileAccess.explain(e).isPresent()) {
                throw e;
            }
            throw new OfflineException(ExitCode.DAMAGED, e.getMessage());
        } catch (GeneralSecurityException e) {
            throw new OfflineException(ExitCode.FAILED, e.getMessage());
        }
        streams().out().flush();
        return ExitCode.OK.number();
    }

    /** Returns the time that is {@code days} from now. */
    Instant after(int days) {
        if (days < 1 || days > DAYS_MAX) {
            throw usageError("invalid --days " + days + ": expected 1 to " + DAYS_MAX);
        }
        return Instant.now().plus(Duration.ofDays(days));
    }

    /** Limits {@code end} to the CA's expiry, after which no certificate of the CA is accepted. */
    Instant within(Authority authority, Instant end) {
        Instant limit = authority.certificate().getNotAfter().toInstant();
        String expiry =
                expiry(authority.certificate()) + "; renew it with 'pd-node certs renew DIR ca'";
        if (limit.isBefore(Instant.now())) {
            throw CertDirectory.refusal("the CA expired on " + expiry);
        }
        if (limit.isBefore(end)) {
            streams().err().println("warning: the certificates expire with the CA on " + expiry);
            return limit;
        }
        return end;
    }

    static String expiry(X509Certificate certificate) {
        return LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC)
                .toString();
    }
}
