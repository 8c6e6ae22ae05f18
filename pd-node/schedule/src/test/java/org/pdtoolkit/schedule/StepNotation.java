package org.pdtoolkit.schedule;

import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.EnterJoint;
import org.pdtoolkit.schedule.operator.LeaveJoint;
import org.pdtoolkit.schedule.operator.MergeRegion;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.PromoteLearner;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.SplitRegion;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.SwitchWitnesses;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Peer;

/**
 * A compact notation for steps. {@code AL4 ENTER{+4 -1} TL1>4 LEAVE RP1} adds a learner on store 4,
 * promotes it and demotes store 1, transfers the leader, and removes the old peer. {@code PL4} is a
 * single promotion, and {@code LEAVE{-1}} leaves a joint state that another operator entered.
 */
public final class StepNotation {
    private StepNotation() {}

    public static String of(Operator operator) {
        return operator.steps().stream()
                .map(step -> endsWhatItBegan(operator, step) ? "LEAVE" : of(step))
                .collect(Collectors.joining(" "));
    }

    private static boolean endsWhatItBegan(Operator operator, Step step) {
        return step instanceof LeaveJoint leave
                && operator.steps().contains(new EnterJoint(leave.promoted(), leave.demoted()));
    }

    public static String of(Step step) {
        if (step instanceof AddLearner add) {
            return "AL" + place(add.peer());
        }
        if (step instanceof PromoteLearner promote) {
            return "PL" + promote.peer().storeId();
        }
        if (step instanceof RemovePeer remove) {
            return "RP" + remove.peer().storeId();
        }
        if (step instanceof TransferLeader transfer) {
            return "TL" + transfer.from() + ">" + transfer.to();
        }
        if (step instanceof EnterJoint enter) {
            return "ENTER" + changes(enter.promoted(), enter.demoted());
        }
        if (step instanceof LeaveJoint leave) {
            return "LEAVE" + changes(leave.promoted(), leave.demoted());
        }
        if (step instanceof SwitchWitnesses witnesses) {
            return "SWITCH"
                    + witnesses.peers().stream()
                            .map(StepNotation::place)
                            .collect(Collectors.joining(" ", "{", "}"));
        }
        if (step instanceof MergeRegion merge) {
            return merge.passive() ? "PASSIVE" : "MERGE";
        }
        return step instanceof SplitRegion ? "SPLIT" : step.text();
    }

    private static String place(Peer peer) {
        return peer.storeId() + (peer.witness() ? "w" : "");
    }

    private static String changes(List<Peer> promoted, List<Peer> demoted) {
        String up = promoted.stream().map(p -> "+" + p.storeId()).collect(Collectors.joining(" "));
        String down = demoted.stream().map(p -> "-" + p.storeId()).collect(Collectors.joining(" "));
        return "{" + (up + " " + down).strip() + "}";
    }
}
