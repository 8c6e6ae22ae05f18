package org.pdtoolkit.cluster.dryrun;

import java.util.List;
import org.pdtoolkit.schedule.forecast.Outcome;

/**
 * The predicted result of a request.
 *
 * @param changes the values that the request would change
 * @param outcome the scheduling that would follow
 */
public record Preview(List<Effect> changes, Outcome outcome) {}
