package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import org.pdtoolkit.ctl.client.CertificateFiles;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.units.CertificateSummary;

/**
 * All certificates that pdctl can see: its own, the members', and those of their clients. The view
 * of {@code certs} and {@code doctor}.
 *
 * @param entries one for each certificate, the earliest expiry first
 * @param notSeen what is missing from the view, and why
 */
public record ClusterCertificates(
        List<Entry> entries, List<Problem> problems, List<String> notSeen) {
    /** Who uses a certificate. If several do, the first of these describes it. */
    public enum Kind {
        MEMBER,
        PDCTL,
        CLIENT
    }

    /**
     * One certificate.
     *
     * @param users the names of the members, or else the addresses of the clients
     * @param refused whether a member has refused it as expired
     */
    public record Entry(
            CertificateSummary certificate,
            Kind kind,
            Set<String> users,
            Set<String> roles,
            boolean refused) {
        private Entry merge(Entry other) {
            Entry main = other.kind.compareTo(kind) < 0 ? other : this;
            return new Entry(
                    // The members' CA files may differ.
                    other.certificate.expires().isBefore(certificate.expires())
                            ? other.certificate
                            : certificate,
                    main.kind,
                    kind == other.kind ? union(users, other.users) : main.users,
                    union(roles, other.roles),
                    refused || other.refused);
        }

        private static Set<String> union(Set<String> some, Set<String> others) {
            Set<String> all = new TreeSet<>(some);
            all.addAll(others);
            return all;
        }
    }

    /**
     * A problem of a member's TLS files.
     *
     * @param atRestart whether the member could not come back with the files on its disk
     */
    public record Problem(String member, String text, boolean atRestart) {}

    /**
     * Asks all members.
     *
     * @throws CtlException if pdctl's own files are invalid, or all members deny the permission
     */
    public static ClusterCertificates read(Connection connection, MemberStates states) {
        List<Entry> entries = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        List<String> notSeen = new ArrayList<>();
        List<MemberCertificates.Client> clients = new ArrayList<>();
        CertificateFiles.own(connection)
                .ifPresent(
                        own ->
                                entries.add(
                                        new Entry(
                                                own,
                                                Kind.PDCTL,
                                                Set.of(connection.cert()),
                                                Set.of(),
                                                false)));
        for (MemberRead<Optional<MemberCertificates>> read :
                MemberRead.all(connection, states, MemberCertificates::read)) {
            String name = read.member();
            if (read.ok() && read.value().isPresent()) {
                add(name, read.value().get(), entries, problems);
                clients.addAll(read.value().get().clients());
            } else if (read.ok()) {
                notSeen.add(
                        name
                                + " does not report its peer certificate, its files or its clients'"
                                + " certificates");
            } else {
                notSeen.add(
                        name + " did not report its certificates: " + read.failure().getMessage());
            }
        }
        for (MemberCertificates.Client client : withoutReplaced(clients)) {
            entries.add(
                    entry(client.certificate(), Kind.CLIENT, client.address(), client.refused()));
        }
        for (MemberStates.Member member : states.reachable()) {
            presentedBy(member, entries)
                    .ifPresent(
                            seen ->
                                    entries.add(
                                            new Entry(
                                                    seen,
                                                    Kind.MEMBER,
                                                    Set.of(member.label()),
                                                    Set.of(),
                                                    false)));
        }
        Map<String, Entry> merged = new LinkedHashMap<>();
        entries.forEach(
                entry -> merged.merge(entry.certificate().fingerprint(), entry, Entry::merge));
        return new ClusterCertificates(
                merged.values().stream()
                        .sorted(
                                Comparator.comparing((Entry entry) -> entry.certificate().expires())
                                        .thenComparing(entry -> entry.certificate().subject()))
                        .toList(),
                problems.stream().distinct().toList(),
                notSeen);
    }

    /**
     * Returns the certificate of the handshake, whose issuers are those of pdctl's CA file. A
     * bundle has only its expiry, which serves for a member that has reported nothing.
     */
    private static Optional<CertificateSummary> presentedBy(
            MemberStates.Member member, List<Entry> reported) {
        Probe probe = member.probe();
        if (probe.certificate() != null
                || probe.certificateExpiry() == null
                || reported.stream().anyMatch(entry -> entry.users().contains(member.label()))) {
            return Optional.ofNullable(probe.certificate());
        }
        return Optional.of(
                new CertificateSummary(
                        member.label(), "", "", List.of(), probe.certificateExpiry(), ""));
    }

    private static void add(
            String name, MemberCertificates view, List<Entry> entries, List<Problem> problems) {
        for (MemberCertificates.Port port : view.ports()) {
            entries.add(entry(port.certificate(), Kind.MEMBER, name, false));
            port.restartProblems().forEach(text -> problems.add(new Problem(name, text, true)));
            port.problems().stream()
                    .filter(text -> !port.restartProblems().contains(text))
                    .forEach(text -> problems.add(new Problem(name, text, false)));
        }
    }

    /** A client may have shown its new certificate to only some of the members. */
    private static List<MemberCertificates.Client> withoutReplaced(
            List<MemberCertificates.Client> clients) {
        Map<List<?>, CertificateSummary> newest = new HashMap<>();
        for (MemberCertificates.Client client : clients) {
            newest.merge(
                    identity(client),
                    client.certificate().summary(),
                    BinaryOperator.maxBy(Comparator.comparing(CertificateSummary::expires)));
        }
        return clients.stream()
                .filter(
                        client -> {
                            CertificateSummary own = client.certificate().summary();
                            CertificateSummary best = newest.get(identity(client));
                            return own.fingerprint().equals(best.fingerprint())
                                    || own.expires().equals(best.expires());
                        })
                .toList();
    }

    private static List<?> identity(MemberCertificates.Client client) {
        CertificateSummary certificate = client.certificate().summary();
        return List.of(certificate.subject(), certificate.hosts(), client.address());
    }

    private static Entry entry(
            MemberCertificates.Certificate certificate, Kind kind, String user, boolean refused) {
        return new Entry(
                certificate.summary(),
                kind,
                Set.of(user),
                new TreeSet<>(certificate.roles()),
                refused);
    }
}
