package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberStopCheck;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.model.ClusterTolerance;
import org.pdtoolkit.ctl.model.MemberLocations;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.store.StoreInfo;

/** Judges the PD members that stop together with the stores of a {@code --label}. */
final class LabeledMembers {
    private final Set<String> stopping = new TreeSet<>();
    private final Set<String> unlabeled = new TreeSet<>();
    private final Set<String> missingKeys = new TreeSet<>();

    private LabeledMembers() {}

    /** Returns the verdict on the stores, with what the selected members add to it. */
    static OutageVerdict addTo(OutageVerdict verdict, Invocation call) {
        List<List<Map.Entry<String, String>>> selectors = new ArrayList<>();
        call.options(StoreSelection.LABEL)
                .forEach(one -> selectors.add(StoreSelection.labels(one)));
        // A label such as engine selects a kind of store, not a location.
        selectors.removeIf(labels ->
                labels.stream()
                        .anyMatch(label -> StoreStatus.RESERVED_LABELS.contains(label.getKey())));
        if (selectors.isEmpty()) {
            return verdict;
        }
        Connection connection = call.settings().connection();
        MemberStates states = Cancellation.orElse(() -> MemberStates.read(connection), null);
        if (states == null) {
            return verdict.withWarning("PD's quorum is not checked: the members cannot be read");
        }
        LabeledMembers members = new LabeledMembers();
        MemberLocations.read(connection, states.voters())
                .forEach((member, location) ->
                        selectors.forEach(
                                labels -> members.match(member.label(), location, labels)));
        members.unlabeled.removeAll(members.stopping);
        OutageVerdict warned =
                members.unlabeled.isEmpty()
                        ? verdict
                        : verdict.withWarning(
                                ClusterTolerance.notCounted(
                                        members.unlabeled, members.missingKeys));
        if (members.stopping.isEmpty()) {
            return warned;
        }
        MemberStopCheck check = MemberStopCheck.read(call, states, List.copyOf(members.stopping));
        if (check.safe()) {
            call.note("PD members: " + check.message());
            return warned;
        }
        return warned.withProblem(
                new OutageVerdict.Problem(
                        Cause.PD_MEMBERS.word(),
                        Cause.PD_MEMBERS.message(0, check.message()),
                        0,
                        List.of(),
                        List.of()));
    }

    private void match(String name, StoreInfo location, List<Map.Entry<String, String>> labels) {
        List<Map.Entry<String, String>> known =
                labels.stream().filter(label -> !location.label(label.getKey()).isEmpty()).toList();
        if (StoreSelection.has(location, labels)) {
            stopping.add(name);
        } else if (StoreSelection.has(location, known)) {
            unlabeled.add(name);
            labels.stream()
                    .filter(label -> !known.contains(label))
                    .forEach(label -> missingKeys.add(label.getKey()));
        }
    }
}
