package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.EnterJoint;
import org.pdtoolkit.schedule.operator.LeaveJoint;
import org.pdtoolkit.schedule.operator.PromoteLearner;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.SwitchWitnesses;
import org.pdtoolkit.schedule.outage.ClusterFacts;
import org.pdtoolkit.schedule.outage.StoreHealth;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;

/** Converts the steps in an {@link OperatorText} to the scheduler's types. */
final class OperatorSteps {

    private static final Pattern CHANGE =
            Pattern.compile(
                    "(add|promote|demote|switch) (witness )?(learner |voter )?peer (\\d+) on store"
                            + " (\\d+)( to witness)?");
    private static final Pattern REMOVE = Pattern.compile("remove peer on store (\\d+)");
    private static final Pattern KEEPS_PEERS =
            Pattern.compile("(transfer leader|merge region|split region) .*");

    private OperatorSteps() {}

    /** Combines the stores with the steps of the operators that have the given descriptions. */
    static ClusterFacts facts(Collection<StoreHealth> stores, List<String> operators) {
        Map<Long, List<Step>> steps = new HashMap<>();
        Set<Long> unknown = new HashSet<>();
        for (String description : operators) {
            String regionId = OperatorText.of(description).region();
            if (regionId.isEmpty()) {
                throw CtlException.failed(
                        "cannot parse the running operator '" + description + "'",
                        "try again when 'pdctl operator show' no longer lists it");
            }
            long region = Long.parseUnsignedLong(regionId);
            List<Step> remaining = new ArrayList<>();
            Optional<List<String>> texts = OperatorText.remainingSteps(description);
            if (texts.isPresent()
                    && texts.get().stream().allMatch(text -> parse(text, remaining))) {
                steps.put(region, remaining);
            } else {
                unknown.add(region);
            }
        }
        return new ClusterFacts(stores, steps, unknown);
    }

    /** Appends the step if it changes peers. Returns false if its kind is unknown. */
    private static boolean parse(String text, List<Step> steps) {
        Matcher remove = REMOVE.matcher(text);
        List<Peer> added = peers(text, "add");
        List<Peer> promoted = peers(text, "promote");
        List<Peer> switched = peers(text, "switch");
        if (remove.matches()) {
            Peer peer = Peer.voter(0, Long.parseUnsignedLong(remove.group(1)));
            steps.add(new RemovePeer(peer, false, false));
        } else if (text.startsWith("use joint consensus")) {
            steps.add(new EnterJoint(promoted, peers(text, "demote")));
        } else if (text.startsWith("leave joint state")) {
            steps.add(new LeaveJoint(promoted, peers(text, "demote")));
        } else if (added.size() == 1 && text.contains("learner")) {
            steps.add(new AddLearner(added.get(0), 0, false));
        } else if (promoted.size() == 1) {
            steps.add(new PromoteLearner(promoted.get(0)));
        } else if (!switched.isEmpty()) {
            steps.add(new SwitchWitnesses(switched, 0, false));
        } else {
            return KEEPS_PEERS.matcher(text).matches();
        }
        return true;
    }

    private static List<Peer> peers(String text, String verb) {
        List<Peer> peers = new ArrayList<>();
        Matcher change = CHANGE.matcher(text);
        while (change.find()) {
            if (change.group(1).equals(verb)) {
                peers.add(
                        new Peer(
                                Long.parseUnsignedLong(change.group(4)),
                                Long.parseUnsignedLong(change.group(5)),
                                PeerRole.VOTER,
                                change.group(2) != null || change.group(6) != null));
            }
        }
        return peers;
    }
}
