package org.pdtoolkit.schedule.operator;

import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.region.Peer;

/**
 * Formats the short summary of an operator as PD does ({@code brief} in
 * pkg/schedule/operator/builder.go).
 */
final class OperatorBrief {
    private OperatorBrief() {}

    static String of(OperatorDraft draft) {
        String added = stores(draft.toAdd);
        String removed = stores(draft.toRemove);
        String promoted = stores(draft.toPromote);
        String demoted = stores(draft.toDemote);
        if (!draft.toAdd.isEmpty() && !draft.toRemove.isEmpty()) {
            String light = draft.lightAdds && draft.lightRemovals ? "light " : "";
            return "mv " + light + "peer: store " + removed + " to " + added;
        }
        if (!draft.toAdd.isEmpty()) {
            return "add peer: store " + added;
        }
        if (!draft.toRemove.isEmpty() && !draft.toPromote.isEmpty()) {
            // Reproduce a bug in PD's text, because users search logs for it: the removed stores
            // are printed after "promote" and the promoted stores after "rm".
            return "promote peer: store " + removed + ", rm peer: store " + promoted;
        }
        if (!draft.toRemove.isEmpty()) {
            String before = draft.toDemote.isEmpty() ? "" : "demote peer: store " + demoted + ", ";
            return before + "rm peer: store " + removed;
        }
        if (!draft.toPromote.isEmpty()) {
            return "promote peer: store " + promoted;
        }
        if (!draft.toDemote.isEmpty()) {
            return "demote peer: store " + demoted;
        }
        if (!draft.toWitness.isEmpty()) {
            return "switch peer: store " + stores(draft.toWitness) + " to witness";
        }
        return draft.toFull.isEmpty()
                ? ofLeader(draft)
                : "switch peer: store " + stores(draft.toFull) + " to non-witness";
    }

    private static String ofLeader(OperatorDraft draft) {
        String from = Long.toUnsignedString(draft.originLeader);
        String to = Long.toUnsignedString(draft.wantedLeader);
        if (!draft.leaders.isEmpty()) {
            String any =
                    draft.leaders.stream()
                            .map(Long::toUnsignedString)
                            .collect(Collectors.joining(" ", "[", "]"));
            return String.format(
                    "evict leader: from store %s to one in %s, or to %s (for compatibility)",
                    from, any, to);
        }
        return from.equals(to) ? "" : "transfer leader: store " + from + " to " + to;
    }

    private static String stores(Map<Long, Peer> peers) {
        return peers.keySet().stream()
                .map(Long::toUnsignedString)
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
