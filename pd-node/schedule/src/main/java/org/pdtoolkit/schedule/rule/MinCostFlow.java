package org.pdtoolkit.schedule.rule;

import java.util.Arrays;

/**
 * Finds the cheapest flow of any size in a small network, by successive shortest paths. Costs may
 * be negative if the network has no cycle.
 */
final class MinCostFlow {
    static final int SOURCE = 0;
    static final int SINK = 1;

    private int nodes = 2;
    private int edges;

    // Edge e ^ 1 is the reverse of edge e.
    private int[] heads = new int[32];
    private int[] capacities = new int[heads.length];
    private long[] costs = new long[heads.length];

    int addNode() {
        return nodes++;
    }

    /** Adds an edge, and returns its number. */
    int addEdge(int from, int to, int capacity, long cost) {
        if (edges == heads.length) {
            heads = Arrays.copyOf(heads, 2 * edges);
            capacities = Arrays.copyOf(capacities, 2 * edges);
            costs = Arrays.copyOf(costs, 2 * edges);
        }
        heads[edges] = to;
        heads[edges + 1] = from;
        capacities[edges] = capacity;
        costs[edges] = cost;
        costs[edges + 1] = -cost;
        edges += 2;
        return edges - 2;
    }

    /** Returns whether {@link #solve} has sent flow through an edge. */
    boolean carries(int edge) {
        return capacities[edge ^ 1] > 0;
    }

    void solve() {
        long[] distances = new long[nodes];
        int[] via = new int[nodes];
        while (findPath(distances, via)) {
            for (int node = SINK; node != SOURCE; node = heads[via[node] ^ 1]) {
                capacities[via[node]]--;
                capacities[via[node] ^ 1]++;
            }
        }
    }

    /** Runs Bellman-Ford, and returns whether a path to the sink lowers the cost. */
    private boolean findPath(long[] distances, int[] via) {
        Arrays.fill(distances, Long.MAX_VALUE);
        distances[SOURCE] = 0;
        boolean shorter = true;
        while (shorter) {
            shorter = false;
            for (int edge = 0; edge < edges; edge++) {
                long from = distances[heads[edge ^ 1]];
                if (capacities[edge] > 0
                        && from != Long.MAX_VALUE
                        && from + costs[edge] < distances[heads[edge]]) {
                    distances[heads[edge]] = from + costs[edge];
                    via[heads[edge]] = edge;
                    shorter = true;
                }
            }
        }
        return distances[SINK] < 0;
    }
}
