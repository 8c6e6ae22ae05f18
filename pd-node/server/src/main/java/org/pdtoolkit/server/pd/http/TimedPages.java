package org.pdtoolkit.server.pd.http;

import java.util.List;
import java.util.function.LongSupplier;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.server.rest.GoTimes;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Router;

/** The pages that show when something happened: operators, schedulers, hot regions. */
public final class TimedPages implements Pages {
    private final List<Pages> all;

    /**
     * @param monotonicMillis the clock by which scheduling counts
     */
    public TimedPages(
            PdCluster founded,
            PdScheduling cluster,
            LongSupplier unixMillis,
            LongSupplier monotonicMillis) {
        GoTimes times = new GoTimes(unixMillis, monotonicMillis);
        all =
                List.of(
                        new OperatorPages(founded, cluster, times),
                        new SchedulerPages(founded, cluster, times),
                        new HotPages(founded, cluster, times));
    }

    @Override
    public void addTo(Router router) {
        all.forEach(pages -> pages.addTo(router));
    }
}
