package org.pdtoolkit.raft;

/** The core's source of randomness. The core is deterministic for a given source and inputs. */
@FunctionalInterface
public interface RandomSource {
    /** Returns a uniformly distributed number in {@code [0, bound)}. */
    int nextInt(int bound);

    /** Returns a SplitMix64 generator with the given seed. */
    static RandomSource seeded(long seed) {
        long[] state = {seed};
        return bound -> {
            state[0] += 0x9E3779B97F4A7C15L;
            long z = state[0];
            z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
            z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
            z ^= z >>> 31;
            return (int) Long.remainderUnsigned(z, bound);
        };
    }
}
