package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.model.StoreBalance.Share;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.text.Times;

/**
 * Describes the progress of balancing after stores were added.
 *
 * @param shares the result of {@link StoreBalance#shares}
 * @param limits the response of {@code stores/limit}, or {@code null} if the rates do not apply
 */
public record ScaleOut(List<Share> shares, Map<String, StoreApi.Limit> limits) {
    /** Returns the data that the stores below their share still lack. */
    public double missingMib() {
        return shares.stream().mapToDouble(share -> Math.max(0, share.missingMib())).sum();
    }

    /** Returns the emptiest store's progress and the data that is left to move. */
    public String progress() {
        Share emptiest = shares.get(0);
        return "store "
                + Long.toUnsignedString(emptiest.store())
                + " has "
                + (int) (100 * emptiest.fraction())
                + "% of its share, with "
                + Sizes.text(missingMib() * (1 << 20))
                + " left to move";
    }

    /**
     * Returns words such as {@code , about 4m to go}, or an empty string if the time is unknown.
     *
     * @param mibPerSecond the measured speed, or 0 to estimate it from the store limits
     */
    public String timeLeft(double mibPerSecond) {
        double seconds =
                mibPerSecond > 0
                        ? missingMib() / mibPerSecond
                        : shares.stream().mapToDouble(this::secondsAtLimit).max().orElse(0);
        if (seconds < 1) {
            return "";
        }
        return ", about "
                + Times.span(Duration.ofSeconds((long) seconds))
                + (mibPerSecond > 0 ? " to go" : " at the store limits");
    }

    private double secondsAtLimit(Share share) {
        double rate = rate(share);
        return rate == 0 ? 0 : 60 * Math.abs(share.missingMib()) / share.regionMib() / rate;
    }

    /** Returns the store limit that applies to the store's moves, or 0 if there is none. */
    public double rate(Share share) {
        StoreApi.Limit limit =
                limits == null ? null : limits.get(Long.toUnsignedString(share.store()));
        return limit == null ? 0 : limit.rate(limitType(share));
    }

    /** Returns {@code add-peer} for a store below its share, and otherwise {@code remove-peer}. */
    public static String limitType(Share share) {
        return share.missingMib() > 0 ? "add-peer" : "remove-peer";
    }
}
