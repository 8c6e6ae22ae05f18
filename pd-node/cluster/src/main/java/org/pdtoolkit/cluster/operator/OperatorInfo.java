package org.pdtoolkit.cluster.operator;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.region.Epoch;

/**
 * An immutable snapshot of an operator.
 *
 * @param timeout the timeout as a Go duration
 */
public record OperatorInfo(
        String description,
        String brief,
        long regionId,
        Epoch epoch,
        Set<OperatorKind> kinds,
        String timeout,
        Operator.Status status) {
    static OperatorInfo of(Operator operator) {
        Set<OperatorKind> kinds = EnumSet.noneOf(OperatorKind.class);
        kinds.addAll(operator.kinds());
        return new OperatorInfo(
                operator.description(),
                operator.brief(),
                operator.regionId(),
                operator.epoch(),
                Collections.unmodifiableSet(kinds),
                operator.timeoutText(),
                operator.status());
    }
}
