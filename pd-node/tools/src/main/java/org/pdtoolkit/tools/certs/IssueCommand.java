package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.io.PrintStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code certs init} and {@code certs add}, which differ only in the source of the CA.
 */
abstract class IssueCommand extends DirectoryCommand {
    @Option(
            names = "--member",
            paramLabel = "NAME=HOSTS",
            description =
                    "A PD member, with the comma-separated host names and IP addresses of its"
                            + " advertised URLs. Repeatable.")
    private List<String> members = new ArrayList<>();

    @Option(
            names = "--server",
            paramLabel = "NAME=HOSTS",
            description =
                    "A TiKV or TiDB server, with its host names and IP addresses. Repeatable.")
    private List<String> servers = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "A client, such as an administrator or Prometheus. Repeatable.")
    private List<String> clients = new ArrayList<>();

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "Days for which the certificates are valid. Default: " + DAYS + ".")
    int days = DAYS;

    /** Implements {@code certs init}. */
    @Command(
            name = "init",
            description =
                    "Creates a CA that is valid for ten years, and the given certificates. Refuses"
                            + " a directory that has a CA.",
            footer = {
                "Example: pd-node certs init tls --member pd1=10.0.1.11 \\",
                "  --member pd2=10.0.1.12 --member pd3=10.0.1.13 --client admin"
            })
    static final class Init extends IssueCommand {
        @Override
        Authority authority(CertDirectory directory, List<Subject> subjects)
                throws IOException, GeneralSecurityException {
            directory.requireUnused(CertDirectory.CA, "use 'pd-node certs add' with this CA");
            requireUnused(directory, subjects);
            KeyPair keys = Authority.newKeys();
            // The CA must outlast the certificates.
            Authority authority =
                    Authority.create(keys, after(Math.max(days, CA_DAYS)).plusSeconds(1));
            create(directory, CertDirectory.CA, keys, authority.certificate());
            return authority;
        }
    }

    /** Implements {@code certs add}. */
    @Command(
            name = "add",
            description =
                    "Creates more certificates with the CA in DIR, which may come from another"
                            + " tool.",
            footer = "Example: pd-node certs add tls --server tikv1=10.0.1.21 --client prometheus")
    static final class Add extends IssueCommand {
        @Override
        Authority authority(CertDirectory directory, List<Subject> subjects) throws IOException {
            if (subjects.isEmpty()) {
                throw usageError("nothing to add; give --member, --server or --client");
            }
            requireUnused(directory, subjects);
            return directory.authority();
        }
    }

    /** Checks that the subjects can be written, and then returns the CA that signs them. */
    abstract Authority authority(CertDirectory directory, List<Subject> subjects)
            throws IOException, GeneralSecurityException;

    @Override
    final void run(CertDirectory directory, PrintStream out)
            throws IOException, GeneralSecurityException {
        List<Subject> subjects = subjects();
        Instant wanted = after(days);
        Authority authority = authority(directory, subjects);
        Instant end = within(authority, wanted);
        for (Subject subject : subjects) {
            KeyPair keys = Authority.newKeys();
            create(
                    directory,
                    subject.name(),
                    keys,
                    authority.issue(subject, keys.getPublic(), end));
        }
        out.print(Instructions.of(directory, subjects));
    }

    private List<Subject> subjects() {
        List<Subject> subjects = new ArrayList<>();
        try {
            members.forEach(text -> subjects.add(Subject.parse(Subject.Kind.MEMBER, text)));
            servers.forEach(text -> subjects.add(Subject.parse(Subject.Kind.SERVER, text)));
            clients.forEach(text -> subjects.add(Subject.parse(Subject.Kind.CLIENT, text)));
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage());
        }
        // Ignore case, as some file systems do.
        Set<String> names = new HashSet<>(Set.of(CertDirectory.CA));
        for (Subject subject : subjects) {
            if (!names.add(subject.name().toLowerCase(Locale.ROOT))) {
                throw usageError(
                        "the name '"
                                + subject.name()
                                + "' is taken; each certificate needs its own name, other than ca");
            }
        }
        return subjects;
    }

    static void requireUnused(CertDirectory directory, List<Subject> subjects) {
        for (Subject subject : subjects) {
            directory.requireUnused(
                    subject.name(),
                    "use 'pd-node certs renew' to extend a certificate, or remove its two files to"
                            + " change its key or hosts");
        }
    }

    void create(CertDirectory directory, String name, KeyPair keys, X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        directory.create(name, keys, certificate);
        streams()
                .out()
                .println(
                        "created "
                                + directory.certificateFile(name)
                                + " and "
                                + directory.keyFile(name)
                                + ", valid until "
                                + expiry(certificate));
    }
}
