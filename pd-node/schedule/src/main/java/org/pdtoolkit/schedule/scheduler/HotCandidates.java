package org.pdtoolkit.schedule.scheduler;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.scheduler.HotStore.Candidate;
import org.pdtoolkit.schedule.scheduler.HotStores.Parameters;

/**
 * The hot peers of one store. Sorting and filtering are lazy, because usually no store is
 * overloaded and 100 stores can have 100,000 hot peers.
 */
final class HotCandidates {
    private static final int TENTH = 10;
    private static final Loads UNBOUNDED = Loads.NONE.each(none -> Double.MAX_VALUE);

    private final Parameters question;
    private final List<HotPeer> peers;

    /** The hot peers that may be moved now. Computed lazily; null until first use. */
    private List<Candidate> movable;

    private Loads tenth;

    HotCandidates(Parameters question, List<HotPeer> peers) {
        this.question = question;
        this.peers = peers;
    }

    /** Returns the peers that may be moved now. */
    List<Candidate> movable() {
        if (movable == null) {
            movable = movable(question, all());
        }
        return movable;
    }

    /** Returns the peers that may be moved once another move of their region has finished. */
    List<Candidate> movableSoon() {
        return peers.stream()
                .filter(question.movableSoon())
                .map(peer -> new Candidate(peer, peer.loads()))
                .toList();
    }

    /**
     * Returns the tenth highest peer load in each dimension, or {@code Double.MAX_VALUE} if there
     * are fewer than ten peers.
     */
    Loads tenth() {
        if (tenth == null) {
            tenth = tenth(all());
        }
        return tenth;
    }

    private List<Candidate> all() {
        return peers.stream().map(peer -> new Candidate(peer, peer.loads())).toList();
    }

    private static List<Candidate> movable(Parameters question, List<Candidate> hot) {
        List<Candidate> hottest = hot;
        if (hot.size() > question.most()) {
            hottest =
                    hottest(
                            sorted(hot, question.dimensions().get(0)),
                            sorted(hot, question.dimensions().get(1)),
                            question.most());
        }
        return hottest.stream().filter(one -> question.movable().test(one.peer())).toList();
    }

    /**
     * Returns up to {@code most} of the hottest peers, taken alternately from two lists that are
     * each sorted by one load dimension.
     */
    private static List<Candidate> hottest(
            List<Candidate> byFirst, List<Candidate> bySecond, int most) {
        Set<Candidate> hottest = new LinkedHashSet<>();
        for (int i = 0; i < byFirst.size() && hottest.size() < most; i++) {
            hottest.add(byFirst.get(i));
            if (hottest.size() < most) {
                hottest.add(bySecond.get(i));
            }
        }
        return List.copyOf(hottest);
    }

    private static List<Candidate> sorted(List<Candidate> hot, Dimension dimension) {
        return hot.stream()
                .sorted(Comparator.comparingDouble(one -> -one.loads().of(dimension)))
                .toList();
    }

    private static Loads tenth(List<Candidate> hot) {
        return hot.size() < TENTH
                ? UNBOUNDED
                : new Loads(
                        tenth(hot, Loads::bytes),
                        tenth(hot, Loads::keys),
                        tenth(hot, Loads::queries),
                        tenth(hot, Loads::cpu));
    }

    private static double tenth(List<Candidate> hot, ToDoubleFunction<Loads> dimension) {
        double[] sorted =
                hot.stream()
                        .mapToDouble(o -> dimension.applyAsDouble(o.loads()))
                        .sorted()
                        .toArray();
        return sorted[sorted.length - TENTH];
    }
}
