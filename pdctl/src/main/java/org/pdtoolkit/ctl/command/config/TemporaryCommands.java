package org.pdtoolkit.ctl.command.config;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.SchedulingPause;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Times;

/** {@code config show temporary} and {@code config delete temporary}. */
final class TemporaryCommands {
    private static final String ALL = "--all";
    private static final Duration LAST_LEASE = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 250;
    private static final String LIST_HINT = "'pdctl config show temporary' lists the names";

    private TemporaryCommands() {}

    static CommandNode show() {
        return CommandNode.command(
                        "temporary",
                        "Lists temporary settings and pauses, with their expiry.",
                        TemporaryCommands::list)
                .collected()
                .schema(Item[].class)
                .about(
                        "BR and Lightning override settings, pause schedulers and checkers, and"
                                + " label key ranges with schedule=deny, each with a TTL. The other"
                                + " 'config show' commands print the stored values, which apply"
                                + " again after the expiry.")
                .example("pdctl config show temporary");
    }

    static CommandNode delete() {
        return CommandNode.command(
                        "temporary",
                        "Ends temporary settings and pauses before they expire.",
                        TemporaryCommands::clear)
                .needsCluster()
                .schema(Ended.class)
                .confirmable()
                .varargs("NAME...", "names from 'pdctl config show temporary'")
                .flag(ALL, "end all temporary settings and pauses")
                .about(
                        "Use this after BR or Lightning was killed. A job that still runs may slow"
                                + " down or fail, and sets its values again. The stored settings"
                                + " do not change.")
                .example(
                        "pdctl config delete temporary leader-schedule-limit",
                        "pdctl config delete temporary --all");
    }

    /** Notes the values that override the stored settings which a command has printed. */
    static void noteOverrides(Invocation call) {
        TemporarySettings temporary = TemporarySettings.read(call.client());
        temporary
                .entries()
                .forEach(entry -> call.note(entry.describe() + "; shown is the stored value"));
        if (temporary.failure() != null) {
            call.note("not checked: " + temporary.failure().getMessage());
        }
    }

    /** Adds the temporary value and its expiry to PD's refusal to change a setting. */
    static CtlException explainRefusal(Invocation call, String key, CtlException refusal) {
        Optional<TemporarySettings.Entry> entry = TemporarySettings.read(call.client()).find(key);
        return refusal.withHint(
                entry.map(one ->
                                one.describe()
                                        + "; wait until then, or run '"
                                        + one.clearCommand()
                                        + "'")
                        .orElse("run 'pdctl config show temporary', or try again"));
    }

    private static List<TemporarySettings.Entry> settings(Invocation call) {
        TemporarySettings temporary = TemporarySettings.read(call.client());
        if (temporary.failure() != null) {
            throw temporary.failure();
        }
        return temporary.entries();
    }

    private static List<SchedulingPause> pauses(Invocation call) {
        return SchedulingPause.read(call.client()).stream().filter(p -> !p.permanent()).toList();
    }

    private static void list(Invocation call) {
        List<Item> items = new ArrayList<>();
        settings(call)
                .forEach(one ->
                        items.add(new Item("setting", one.key(), one.value(), one.expires())));
        for (SchedulingPause pause : pauses(call)) {
            String value = pause.kind() == SchedulingPause.Kind.LABEL ? "schedule=deny" : "paused";
            String kind = pause.kind().name().toLowerCase(Locale.ROOT);
            items.add(new Item(kind, pause.name(), value, pause.expires()));
        }
        call.show(
                new TabularResponse(Json.pretty(items), tree -> table(items, call.client().now())));
    }

    /** One temporary value or pause. The time is empty if the server does not report it. */
    private record Item(
            @Doc(oneOf = "setting, scheduler, checker, label") String kind,
            String name,
            String value,
            @Doc("RFC 3339; empty if the server does not report it") String expires) {
        Item(String kind, String name, String value, Instant expires) {
            this(kind, name, value, expires == null ? "" : Times.utc(expires));
        }
    }

    private static Table table(List<Item> items, Instant now) {
        if (items.isEmpty()) {
            return Table.ofRow("No temporary settings or pauses.");
        }
        List<List<String>> rows = new ArrayList<>();
        for (Item item : items) {
            String expires = item.expires();
            rows.add(
                    List.of(
                            item.kind(),
                            item.name(),
                            item.value(),
                            expires.isEmpty()
                                    ? "not reported"
                                    : Times.relative(Instant.parse(expires), now)));
        }
        return new Table(List.of("KIND", "NAME", "VALUE", "EXPIRES"), rows);
    }

    private static void clear(Invocation call) {
        if (call.flag(ALL) != call.arguments().isEmpty()) {
            throw CtlException.usage("expected either names or " + ALL, LIST_HINT);
        }
        Predicate<String> chosen = name -> call.flag(ALL) || call.arguments().contains(name);
        List<String> names = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        Map<String, String> values = new TreeMap<>();
        for (TemporarySettings.Entry entry : settings(call)) {
            if (chosen.test(entry.key()) || chosen.test(entry.name())) {
                names.add(entry.key());
                values.put(entry.name(), entry.value());
            }
        }
        if (!values.isEmpty()) {

            requests.add(
                    new Request(
                            "delete the temporary values",
                            ConfigApi.SET.query("ttlSecond=0"),
                            Json.compact(values)));
        }
        for (SchedulingPause pause : pauses(call)) {
            if (chosen.test(pause.name())) {
                names.add(pause.name());
                requests.add(pause.resume());
            }
        }
        for (String name : call.arguments()) {
            if (!names.contains(name) && !values.containsKey(name)) {
                throw CtlException.notFound(
                        "there is no temporary setting or pause '"
                                + name
                                + "'; nothing was changed",
                        "it may have expired; " + LIST_HINT);
            }
        }
        WriteWatch.alreadyDone();
        send(call, names, requests);
    }

    private static void send(Invocation call, List<String> names, List<Request> requests) {
        if (names.isEmpty()) {
            call.show(new Summary("No temporary settings or pauses.\n", new Ended(names)));
            return;
        }
        String all = String.join(", ", names);
        Confirmation.ask(
                call, "a running backup, restore or import may depend on " + all, "delete");
        for (Request request : requests) {
            // A dry run ends each request with the exit code OK, after it has printed the request.
            CtlException.tolerating(
                    e -> e.exit() == ExitCode.OK, () -> call.client().call(request));
        }
        if (!call.isDryRun()) {
            awaitExpiry(call.client(), names);
            call.show(new Summary("Ended " + all + ".\n", new Ended(names)));
        }
    }

    /**
     * Waits until the ended values are no longer stored. Older releases of pd-server keep each
     * under etcd's shortest lease, and the next command would take it for a value in effect.
     */
    private static void awaitExpiry(PdClient client, List<String> names) {
        Instant now = client.now();
        Predicate<Instant> imminent =
                expiry -> Duration.between(now, expiry).abs().compareTo(LAST_LEASE) < 0;
        Poller.until(
                client,
                LAST_LEASE,
                POLL_MILLIS,
                () -> TemporarySettings.read(client).entries(),
                left ->
                        left.stream()
                                .noneMatch(one ->
                                        names.contains(one.key()) && imminent.test(one.expires())));
    }

    @Doc(base = Success.class)
    private record Ended(@Doc("the names of the settings and pauses") List<String> ended) {}
}
