package org.pdtoolkit.tests.sim;

import java.util.List;
import org.pdtoolkit.member.start.InitialCluster;

/**
 * A backup is restored twice with the same flags. One member keeps the first restore, which ran
 * only until its history had begun. It returns when the second restore's first leader has proposed
 * its own history, at the same index and usually in the same term, but has not committed it.
 */
final class RivalRestores extends OperatorSimulation {
    RivalRestores(long seed) {
        super(seed);
    }

    @Override
    void meetIncidents() {
        hosts.stopStepFaults();
        members.stopFaults();
        members.heal();
        if (members.nodes.size() < 3) {
            return;
        }
        restore(members.nodes);
        Node old = awaitFirst("begins a history", node -> node.runtime().history().hasBegun());
        if (!hosts.all(members.histories::isGoodCopy).isEmpty()) {
            // The first restore has already written, so only a new token would keep it out.
            return;
        }
        List<Node> others = hosts.all(node -> node != old);
        restore(others);
        Node leader =
                awaitFirst(
                        "is elected",
                        node -> node.runtime().consensus().leaderId() == node.memberId());
        for (Node other : members.nodes) {
            members.network().cut(other, leader, 5 * World.SECOND);
            members.network().cut(leader, other, 5 * World.SECOND);
        }
        hosts.note("incident.rival restores", old);
        hosts.start(old);
        hosts.sleep(10);
    }

    private void restore(List<Node> nodes) {
        InitialCluster cluster = procedures.initialCluster("same");
        procedures.beginRecovery(members.nodes);
        for (Node node : nodes) {
            procedures.setAside(node);
            procedures.restoreOn(node, procedures.newestBackup(), cluster);
        }
        nodes.forEach(hosts::start);
    }
}
