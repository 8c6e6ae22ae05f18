package org.pdtoolkit.schedule.outage;

import java.util.Set;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * A store's assessment, and how fresh the evidence is that a quorum may rely on it.
 *
 * @param silentMillis the time since PD last received a message from the store
 * @param unconfirmed for a store that is catching up, the ids of the regions that have not reported
 *     a healthy peer there since it returned; null if that is not known
 */
public record StoreHealth(StoreAssessment assessment, long silentMillis, Set<Long> unconfirmed) {
    public long id() {
        return assessment.id();
    }

    public StoreInfo info() {
        return assessment.info();
    }

    /** Returns why the store's vote does not count in a region, or null if it does. */
    State voteObstacle(long regionId) {
        State obstacle = assessment.voteObstacle();
        boolean confirmed = unconfirmed != null && !unconfirmed.contains(regionId);
        return obstacle == State.CATCHING_UP && confirmed ? null : obstacle;
    }
}
