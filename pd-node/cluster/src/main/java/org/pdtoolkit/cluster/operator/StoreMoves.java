package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.TransferLeader;

/** Counts the leaders and peers that recently ended operators were to move between stores. */
public final class StoreMoves {
    /** A move of a leader, or else of a peer, from one store to another. */
    public record Move(long from, long to, boolean leader) {}

    private StoreMoves() {}

    /** Returns the number of each move among the operators that ended since a monotonic time. */
    public static CompletableFuture<Map<Move, Long>> since(PdScheduling cluster, long millis) {
        return cluster.query(state -> {
            Map<Move, Long> counts = new LinkedHashMap<>();
            for (Operator operator : state.operators().records(millis)) {
                of(operator.steps()).forEach(move -> counts.merge(move, 1L, Long::sum));
            }
            return counts;
        });
    }

    static List<Move> of(List<Step> steps) {
        List<Move> moves = new ArrayList<>();
        List<Long> added = new ArrayList<>();
        List<Long> removed = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof TransferLeader transfer) {
                moves.add(new Move(transfer.from(), transfer.to(), true));
            } else if (step instanceof AddLearner add) {
                added.add(add.peer().storeId());
            } else if (step instanceof RemovePeer remove) {
                removed.add(remove.peer().storeId());
            }
        }
        for (int i = 0; i < Math.min(added.size(), removed.size()); i++) {
            moves.add(new Move(removed.get(i), added.get(i), false));
        }
        return moves;
    }
}
