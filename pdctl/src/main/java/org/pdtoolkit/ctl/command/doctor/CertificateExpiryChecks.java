package org.pdtoolkit.ctl.command.doctor;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.ClusterCertificates;
import org.pdtoolkit.ctl.model.ClusterCertificates.Entry;
import org.pdtoolkit.ctl.model.ClusterCertificates.Kind;
import org.pdtoolkit.units.CertificateSummary;

/** Checks the certificates that {@code pdctl certs} lists, and the members' TLS files. */
record CertificateExpiryChecks(ClusterView cluster, Commands commands, CheckReport report) {
    static final String CHECK = "certificates";
    private static final int CLIENTS_NAMED = 3;

    void run() {
        ClusterCertificates view = ClusterCertificates.read(cluster.connection(), cluster.states());
        if (view.entries().stream().noneMatch(entry -> entry.kind() == Kind.MEMBER)) {
            if (!cluster.states().reachable().isEmpty()) {
                report.okIfSilent(CHECK, "the client URLs do not use TLS");
            }
            return;
        }
        view.problems().forEach(this::files);
        Instant now = cluster.connection().now();
        Map<Boolean, List<ClusterCertificates.Refusal>> byDisconnected =
                view.refusals().stream()
                        .filter(one -> one.certificate().expires().isAfter(now))
                        .collect(Collectors.partitioningBy(one -> one.dependents().isEmpty()));
        refusals(
                byDisconnected.get(false),
                "restart nothing; first make that member accept the certificate,"
                        + " or replace it. Open connections still work");
        refusals(
                byDisconnected.get(true),
                "that client is not connected. If it is still needed, give it a"
                        + " certificate that the members accept; otherwise it"
                        + " leaves the list 25 hours after its last attempt");
        List<Entry> due =
                view.entries().stream().filter(entry -> entry.certificate().isDue(now)).toList();
        due.stream().filter(entry -> entry.kind() != Kind.CLIENT).forEach(this::expiry);
        List<Entry> clients = due.stream().filter(entry -> entry.kind() == Kind.CLIENT).toList();
        clients(
                clients.stream().filter(Entry::refused).toList(),
                "clients were refused: ",
                "renew their certificates, and restart the clients that still cannot connect");
        clients(
                clients.stream().filter(entry -> !entry.refused()).toList(),
                "clients need new certificates: ",
                "renew them; a client is listed until it opens a new connection");
        report.okIfSilent(
                CHECK,
                "the certificates are valid until at least "
                        + day(view.entries().get(0).certificate())
                        + (view.notSeen().isEmpty() ? "" : ", but not all were seen or checked"));
    }

    private void refusals(List<ClusterCertificates.Refusal> all, String step) {
        if (!all.isEmpty()) {
            report.warning(
                    CHECK,
                    all.get(0).text()
                            + (all.size() > 1 ? "; and " + (all.size() - 1) + " more" : ""),
                    step,
                    commands.pdctl("certs"));
        }
    }

    private void files(ClusterCertificates.Problem problem) {
        report.warning(
                CHECK,
                problem.member()
                        + (problem.atRestart() ? " could not come back from a restart: " : ": ")
                        + problem.text(),
                "correct the TLS files of "
                        + problem.member()
                        + "; it loads them without a restart");
    }

    private void expiry(Entry entry) {
        String users = String.join(", ", entry.users());
        boolean member = entry.kind() == Kind.MEMBER;
        String step =
                member
                        ? "replace the certificate and key files of "
                                + users
                                + "; PD reloads them without a restart"
                        : "replace that certificate and its key";
        report.warning(
                CHECK,
                (member ? "the certificate of " : "pdctl's certificate ")
                        + users
                        + ending(entry.certificate()),
                entry.certificate().expiringIssuer().isEmpty()
                        ? step
                        : "renew or replace that CA on every member and client; see guides/tls.md");
    }

    private void clients(List<Entry> entries, String finding, String step) {
        if (entries.isEmpty()) {
            return;
        }
        String named =
                entries.stream()
                        .limit(CLIENTS_NAMED)
                        .map(entry ->
                                "the certificate "
                                        + entry.certificate().subject()
                                        + " at "
                                        + entry.users().iterator().next()
                                        + (entry.users().size() > 1 ? " and elsewhere" : "")
                                        + ending(entry.certificate()))
                        .collect(Collectors.joining("; "));
        int more = entries.size() - CLIENTS_NAMED;
        report.warning(
                CHECK,
                finding + named + (more > 0 ? "; and " + more + " more" : ""),
                step,
                commands.pdctl("certs"));
    }

    private String ending(CertificateSummary certificate) {
        String issuer = certificate.expiringIssuer();
        return (issuer.isEmpty() ? "" : " has an issuer, " + issuer + ", that")
                + (certificate.expires().isBefore(cluster.connection().now())
                        ? " expired on "
                        : " expires on ")
                + day(certificate);
    }

    private static String day(CertificateSummary certificate) {
        return certificate.expires().atZone(ZoneOffset.UTC).toLocalDate().toString();
    }
}
