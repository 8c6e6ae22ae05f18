package org.pdtoolkit.schedule;

import org.pdtoolkit.schedule.checker.CheckerController;
import org.pdtoolkit.schedule.operator.MergeRegion;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorListener;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.SwitchWitnesses;

/** Notifies the region checkers of operator results that affect their next decision. */
record CheckerFeedback(CheckerController check) implements OperatorListener {
    @Override
    public void onEvent(Operator operator, OperatorEvent event) {
        if (event == OperatorEvent.PROMOTE_TIMEOUT
                && operator.kinds().contains(OperatorKind.SPLIT)) {
            check.recordSplitTimeout(operator.regionId());
        }
    }

    @Override
    public void onStepFinished(Operator operator, Step step, long millis) {
        if (step instanceof MergeRegion) {
            check.merged(operator.regionId());
        }
        if (step instanceof SwitchWitnesses switched
                && switched.peers().stream().anyMatch(peer -> !peer.witness())) {
            check.becameFullPeer(operator.regionId());
        }
    }
}
