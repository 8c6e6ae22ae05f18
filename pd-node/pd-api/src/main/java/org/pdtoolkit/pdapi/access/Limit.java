package org.pdtoolkit.pdapi.access;

/**
 * How many requests of a kind are let in.
 *
 * @param rate a second; 0: any number
 * @param burst so many at once, if there were none before
 * @param atOnce being answered at the same time; 0: any number
 */
public record Limit(double rate, long burst, long atOnce) {
    static final Limit NONE = new Limit(0, 0, 0);

    /** As many at once as a second may have, but at least one. */
    public Limit withRate(double value) {
        return new Limit(value, value > 0 ? Math.max(1, (long) value) : 0, atOnce);
    }

    public Limit withAtOnce(long value) {
        return new Limit(rate, burst, value);
    }

    public boolean none() {
        return rate <= 0 && atOnce == 0;
    }
}
