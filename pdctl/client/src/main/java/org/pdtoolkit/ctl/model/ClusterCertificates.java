package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pdtoolkit.api.CertificateApi;
import org.pdtoolkit.api.CertificateApi.Certificate;
import org.pdtoolkit.api.CertificateApi.Certificates;
import org.pdtoolkit.api.CertificateApi.Client;
import org.pdtoolkit.api.CertificateApi.Port;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.CertificateFiles;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.units.CertificateSummary;

/**
 * All certificates that pdctl can see: its own, the members', and those of their clients. The view
 * of {@code certs}, {@code doctor} and {@code member ok-to-stop}.
 *
 * @param entries one for each certificate, the earliest expiry first
 * @param notSeen what is missing from the view, and why
 */
public record ClusterCertificates(
        List<Entry> entries, List<Problem> problems, List<Refusal> refusals, List<String> notSeen) {
    /** A longer request might be refused by a proxy. */
    private static final int QUERY_CHARS_MAX = 7_000;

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
     * @param refused whether a member has refused a handshake with it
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
    public record Problem(
            String member,
            @Named("problem") String text,
            @Named("prevents_restart") boolean atRestart) {}

    /**
     * A certificate in use that a member would refuse on a new connection.
     *
     * @param user the name of a member, or the address of a client
     * @param dependents the members whose restart needs such a connection
     */
    public record Refusal(
            String member,
            CertificateSummary certificate,
            Kind kind,
            String user,
            String reason,
            Set<String> dependents) {
        public String text() {
            return member
                    + " would refuse "
                    + (kind == Kind.MEMBER
                            ? user
                            : "the client " + certificate.subject() + " at " + user)
                    + " on a new connection: "
                    + reason;
        }
    }

    /**
     * One use of a certificate, which every other member must accept.
     *
     * @param connectedTo the members to which a client has a connection
     */
    private record Use(
            String role,
            Certificate certificate,
            String chain,
            Kind kind,
            String user,
            Set<String> connectedTo) {
        String query() {
            return role + "." + chain;
        }

        Refusal refusedBy(String member, String reason) {
            return new Refusal(
                    member,
                    certificate.summary(),
                    kind,
                    user,
                    reason,
                    kind == Kind.MEMBER ? Set.of(user, member) : connectedTo);
        }
    }

    /** A client as one member has seen it. */
    private record Sighting(String member, Client client) {
        String fingerprint() {
            return client.certificate().fingerprint();
        }
    }

    /**
     * Asks all members.
     *
     * @throws CtlException if pdctl's own files are invalid, or all members deny the permission
     */
    public static ClusterCertificates read(Connection connection, MemberStates states) {
        List<Entry> entries = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        List<String> notSeen = new ArrayList<>();
        List<Use> uses = new ArrayList<>();
        List<Sighting> sightings = new ArrayList<>();
        List<Port> ports = new ArrayList<>();
        CertificateFiles.own(connection)
                .ifPresent(own ->
                        entries.add(
                                new Entry(
                                        own,
                                        Kind.PDCTL,
                                        Set.of(connection.cert()),
                                        Set.of(),
                                        false)));
        for (MemberRead<Optional<Certificates>> read :
                MemberRead.all(
                        connection,
                        states,
                        client -> readIfServed(client, CertificateApi.CERTIFICATES))) {
            String name = read.member();
            if (read.ok() && read.value().isPresent()) {
                add(name, read.value().get(), entries, problems, uses);
                ports.addAll(read.value().get().ports());
                read.value()
                        .get()
                        .clients()
                        .forEach(client -> sightings.add(new Sighting(name, client)));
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
        byClient(sightings, ports).forEach(client -> addClient(client, entries, uses));
        for (MemberStates.Member member : states.reachable()) {
            presentedBy(member, entries)
                    .ifPresent(seen ->
                            entries.add(
                                    new Entry(
                                            seen,
                                            Kind.MEMBER,
                                            Set.of(member.label()),
                                            Set.of(),
                                            false)));
        }
        List<Refusal> refusals = judge(connection, states, uses, notSeen);
        return new ClusterCertificates(
                merged(entries), problems.stream().distinct().toList(), refusals, notSeen);
    }

    private static List<Entry> merged(List<Entry> entries) {
        Map<String, Entry> merged = new LinkedHashMap<>();
        entries.forEach(
                entry -> merged.merge(entry.certificate().fingerprint(), entry, Entry::merge));
        return merged.values().stream()
                .sorted(
                        Comparator.comparing((Entry entry) -> entry.certificate().expires())
                                .thenComparing(entry -> entry.certificate().subject()))
                .toList();
    }

    /** Lets each member judge the uses with its own files and rules. */
    private static List<Refusal> judge(
            Connection connection, MemberStates states, List<Use> uses, List<String> notSeen) {
        List<String> queries =
                uses.stream()
                        .filter(use -> !use.chain.isEmpty())
                        .map(Use::query)
                        .distinct()
                        .toList();
        Map<List<?>, Refusal> refusals = new LinkedHashMap<>();
        if (uses.isEmpty()) {
            return List.of();
        }
        for (MemberRead<Optional<Map<String, String>>> read :
                MemberRead.all(connection, states, client -> refusals(client, queries))) {
            String member = read.member();
            if (queries.isEmpty() || !read.ok() || read.value().isEmpty()) {
                notSeen.add("not checked: whether " + member + " accepts the other certificates");
                continue;
            }
            for (Use use : uses) {
                String reason = read.value().get().get(use.query());
                // A member is also a client of the others.
                String fingerprint = use.certificate.fingerprint();
                if (reason != null
                        && !use.user.equals(member)
                        && (use.kind == Kind.MEMBER || !isOfMember(fingerprint, uses))) {
                    refusals.putIfAbsent(
                            List.of(member, fingerprint, use.user), use.refusedBy(member, reason));
                }
            }
        }
        return List.copyOf(refusals.values());
    }

    private static boolean isOfMember(String fingerprint, List<Use> uses) {
        return uses.stream()
                .takeWhile(use -> use.kind == Kind.MEMBER)
                .anyMatch(use -> use.certificate.fingerprint().equals(fingerprint));
    }

    public List<Refusal> refusalsOf(Entry entry) {
        return refusals.stream()
                .filter(one ->
                        one.certificate.fingerprint().equals(entry.certificate.fingerprint()))
                .toList();
    }

    /**
     * Returns why a member, or a client that is connected to it, could not come back from its
     * restart.
     */
    public List<String> restartProblems(String member) {
        return Stream.concat(
                        problems.stream()
                                .filter(one -> one.atRestart && one.member.equals(member))
                                .map(Problem::text),
                        refusals.stream()
                                .filter(one -> one.dependents.contains(member))
                                .map(Refusal::text))
                .toList();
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
            String name,
            Certificates view,
            List<Entry> entries,
            List<Problem> problems,
            List<Use> uses) {
        for (Port port : view.ports()) {
            entries.add(entry(port.certificate(), Kind.MEMBER, name, false));
            for (String role :
                    port.port().equals("peer") ? List.of("peer") : List.of("client", "server")) {
                uses.add(
                        new Use(
                                role,
                                port.certificate(),
                                port.chain(),
                                Kind.MEMBER,
                                name,
                                Set.of()));
            }
            port.restartProblems().forEach(text -> problems.add(new Problem(name, text, true)));
            port.problems().stream()
                    .filter(text -> !port.restartProblems().contains(text))
                    .forEach(text -> problems.add(new Problem(name, text, false)));
        }
    }

    /** Adds the certificate that a client has presented last, to whichever member. */
    private static void addClient(List<Sighting> sightings, List<Entry> entries, List<Use> uses) {
        Client last =
                sightings.stream()
                        .map(Sighting::client)
                        .max(
                                Comparator.comparing((Client one) ->
                                                Objects.requireNonNullElse(
                                                        one.presented(), one.lastSeen()))
                                        .thenComparing(Client::refused))
                        .orElseThrow();
        Set<String> connectedTo = new TreeSet<>();
        for (Sighting one : sightings) {
            if (one.client.connections() > 0) {
                connectedTo.add(one.member);
            }
            if (one.fingerprint().equals(last.certificate().fingerprint())) {
                entries.add(
                        entry(
                                one.client.certificate(),
                                Kind.CLIENT,
                                last.address(),
                                one.client.refused()));
            }
        }
        uses.add(
                new Use(
                        "client",
                        last.certificate(),
                        last.chain(),
                        Kind.CLIENT,
                        last.address(),
                        connectedTo));
    }

    /**
     * Groups the sightings by client. A member stays the same client when its new certificate has
     * another subject or other hosts; its open connections still have the earlier one.
     */
    private static Collection<List<Sighting>> byClient(List<Sighting> sightings, List<Port> ports) {
        Map<List<String>, List<?>> renewed = new HashMap<>();
        for (Sighting one : sightings) {
            for (Port port : ports) {
                if (port.certificate().fingerprint().equals(one.fingerprint())) {
                    port.earlierFingerprints()
                            .forEach(earlier ->
                                    renewed.put(
                                            List.of(earlier, one.client.address()),
                                            identity(one.client)));
                }
            }
        }
        Map<List<?>, List<Sighting>> clients = new LinkedHashMap<>();
        for (Sighting one : sightings) {
            List<?> identity =
                    renewed.getOrDefault(
                            List.of(one.fingerprint(), one.client.address()), identity(one.client));
            clients.computeIfAbsent(identity, key -> new ArrayList<>()).add(one);
        }
        return clients.values();
    }

    private static List<?> identity(Client client) {
        CertificateSummary certificate = client.certificate().summary();
        return List.of(certificate.subject(), Set.copyOf(certificate.hosts()), client.address());
    }

    private static Entry entry(Certificate certificate, Kind kind, String user, boolean refused) {
        return new Entry(
                certificate.summary(),
                kind,
                Set.of(user),
                new TreeSet<>(certificate.roles()),
                refused);
    }

    /**
     * Asks the client's member which chains it would refuse on a new connection.
     *
     * @return the reasons by {@link Use#query}, or empty if the member cannot say
     */
    private static Optional<Map<String, String>> refusals(PdClient client, List<String> uses) {
        Map<String, String> refusals = new HashMap<>();
        for (int next = 0; next < uses.size(); ) {
            int first = next;
            StringJoiner query = new StringJoiner("&");
            do {
                query.add("chain=" + uses.get(next++));
            } while (next < uses.size()
                    && query.length() + uses.get(next).length() < QUERY_CHARS_MAX);
            List<String> reasons =
                    readIfServed(client, CertificateApi.CHECK.query(query.toString()))
                            .map(CertificateApi.ChainRefusals::refusals)
                            .orElse(null);
            if (reasons == null) {
                return Optional.empty();
            } else if (reasons.size() != next - first) {
                throw Json.invalid(new InvalidJsonException("not every chain has a verdict"));
            }
            for (int i = first; i < next; i++) {
                refusals.put(uses.get(i), reasons.get(i - first));
            }
        }
        refusals.values().removeIf(String::isEmpty);
        return Optional.of(refusals);
    }

    private static <T> Optional<T> readIfServed(PdClient client, Route<T> route) {
        return CtlException.tolerating(
                e -> e.isMissing() || e.is(Reason.NOT_IN_BUNDLE),
                () -> client.getLocal("get the certificates", route));
    }
}
