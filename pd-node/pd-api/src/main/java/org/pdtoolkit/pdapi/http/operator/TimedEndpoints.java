package org.pdtoolkit.pdapi.http.operator;

import java.util.List;
import java.util.function.LongSupplier;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.region.HotEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;

/** The pages that show when something happened: operators, schedulers, hot regions. */
public final class TimedEndpoints implements HttpEndpoints {
    private final List<HttpEndpoints> all;

    /**
     * @param monotonicMillis the clock by which scheduling counts
     */
    public TimedEndpoints(
            PdCluster founded,
            PdScheduling cluster,
            LongSupplier unixMillis,
            LongSupplier monotonicMillis) {
        GoTimes times = new GoTimes(unixMillis, monotonicMillis);
        all =
                List.of(
                        new OperatorEndpoints(founded, cluster, times),
                        new SchedulerEndpoints(founded, cluster, times),
                        new HotEndpoints(founded, cluster, times));
    }

    @Override
    public void addTo(Router router) {
        all.forEach(pages -> pages.addTo(router));
    }
}
