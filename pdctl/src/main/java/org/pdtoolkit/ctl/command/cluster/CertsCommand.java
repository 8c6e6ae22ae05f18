package org.pdtoolkit.ctl.command.cluster;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ClusterCertificates;
import org.pdtoolkit.ctl.model.ClusterCertificates.Entry;
import org.pdtoolkit.ctl.model.ClusterCertificates.Refusal;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.units.CertificateSummary;

/** {@code certs}: lists the certificates of the members and their clients. */
public record CertsCommand(ClusterCertificates view, Instant now) implements TableView {
    private static final int ITEMS_SHOWN = 3;
    private static final int REFUSALS_SHOWN = 10;

    public static CommandNode node() {
        return CommandNode.command(
                        "certs",
                        "Lists the TLS certificates of the members and their clients.",
                        CertsCommand::run)
                .readsBundle()
                .schema(Output.class)
                .about(
                        "Asks each member, and needs no quorum. The earliest expiry comes first; it"
                                + " is that of the certificate or of one of its issuers. The status"
                                + " is 'expiring' within 30 days, and 'refused' if a member has"
                                + " refused it, or would on a new connection. Each"
                                + " member judges that with its own CA file and rules.",
                        "A member lists a client while it is connected and for 25 hours afterwards,"
                                + " with the certificate of its latest connection. A"
                                + " restart empties"
                                + " the list. pd-server shows only the"
                                + " certificate of its client port. Exits with 0"
                                + " whatever it finds.")
                .example(
                        "pdctl certs",
                        "pdctl certs --jq '.certificates[] | select(.status != \"ok\")'");
    }

    private static void run(Invocation call) {
        Connection connection = call.settings().connection();
        ClusterCertificates view =
                ClusterCertificates.read(connection, MemberStates.read(connection));
        call.show(new CertsCommand(view, connection.now()));
        view.problems().forEach(problem -> call.note(problem.member() + ": " + problem.text()));
        view.refusals().stream().limit(REFUSALS_SHOWN).forEach(one -> call.note(one.text()));
        view.notSeen().forEach(call::note);
        if (view.entries().isEmpty()) {
            call.note("no certificate was seen; the client URLs do not use TLS");
        }
    }

    private String status(Entry entry) {
        if (entry.refused()) {
            return "refused";
        } else if (entry.certificate().expires().isBefore(now)) {
            return "expired";
        } else if (!view.refusalsOf(entry).isEmpty()) {
            return "refused";
        }
        return entry.certificate().isDue(now) ? "expiring" : "ok";
    }

    private static String kind(Entry entry) {
        return entry.kind().name().toLowerCase(Locale.ROOT);
    }

    private Row row(Entry entry) {
        CertificateSummary certificate = entry.certificate();
        List<Refusal> refusals = view.refusalsOf(entry);
        return new Row(
                certificate.subject(),
                entry.kind(),
                List.copyOf(entry.users()),
                certificate.hosts(),
                List.copyOf(entry.roles()),
                certificate.issuer(),
                certificate.expires(),
                certificate.expiringIssuer(),
                status(entry),
                certificate.fingerprint(),
                refusals.stream().map(Refusal::member).distinct().sorted().toList(),
                refusals.stream().map(Refusal::reason).distinct().toList());
    }

    public Object tree() {
        List<Row> rows = view.entries().stream().map(this::row).toList();
        return Json.tree(new Output(rows, view.problems(), view.notSeen()));
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (Entry entry : view.entries()) {
            CertificateSummary certificate = entry.certificate();
            rows.add(
                    List.of(
                            certificate.subject(),
                            entry.kind() == ClusterCertificates.Kind.PDCTL
                                    ? kind(entry)
                                    : some(entry.users()),
                            certificate.expires().atZone(ZoneOffset.UTC).toLocalDate()
                                    + (certificate.expiringIssuer().isEmpty() ? "" : " (CA)"),
                            status(entry),
                            some(entry.roles()),
                            some(certificate.hosts()),
                            certificate.issuer()));
        }
        return new Table(
                List.of("SUBJECT", "USED BY", "EXPIRES", "STATUS", "ROLES", "HOSTS", "ISSUER"),
                rows);
    }

    private static String some(Collection<String> items) {
        String shown = items.stream().limit(ITEMS_SHOWN).collect(Collectors.joining(", "));
        int more = items.size() - ITEMS_SHOWN;
        return items.isEmpty() ? "-" : shown + (more > 0 ? " +" + more : "");
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return table().wrapped(screen.columns(), paint);
    }

    private record Output(
            @Doc("the earliest expiry first") List<Row> certificates,
            @Doc("the problems of the members' TLS files")
                    List<ClusterCertificates.Problem> problems,
            @Doc("what is missing from the list, and why") List<String> notSeen) {}

    private record Row(
            String subject,
            ClusterCertificates.Kind kind,
            @Doc("the names of the members, pdctl's file, or the addresses of the clients")
                    List<String> usedBy,
            List<String> hosts,
            @Doc("empty while roles are off") List<String> roles,
            String issuer,
            @Doc("the earliest expiry of the certificate and its issuers") Instant expires,
            @Doc("the issuer that expires first; empty if the certificate itself does")
                    String expiringIssuer,
            @Doc(oneOf = "ok, expiring, expired, refused") String status,
            @Doc("SHA-256") String fingerprint,
            @Doc("the members that would refuse it on a new connection") List<String> refusedBy,
            List<String> refusalReasons) {}
}
