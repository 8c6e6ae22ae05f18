package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.List;

/**
 * A stage of unsafe recovery. Stages run in this order, and a stage with nothing to do is skipped.
 * The messages match PD's API.
 */
enum Stage {
    IDLE(""),
    /** The stores report their peers. */
    COLLECT("Unsafe recovery enters collect report stage"),
    /** Tombstones TiFlash peers that have the newest data, because they cannot be leaders. */
    GIVE_UP_TIFLASH("Unsafe recovery enters tombstone TiFlash learner stage"),
    /**
     * Creates force leaders first for regions that are about to commit a merge, so that the merge
     * can finish.
     */
    FORCE_MERGING("Unsafe recovery enters force leader for commit merge stage"),
    FORCE("Unsafe recovery enters force leader stage"),
    DEMOTE("Unsafe recovery enters demote Failed voter stage"),
    CREATE("Unsafe recovery enters create empty region stage"),
    /** Force leaders step down, and the regions elect leaders normally. */
    RELEASE("Unsafe recovery enters exit force leader stage"),
    FINISHED("Unsafe recovery Finished"),
    FAILED("Unsafe recovery Failed: ");

    private final String info;

    Stage(String info) {
        this.info = info;
    }

    String info() {
        return info;
    }

    boolean running() {
        return this != IDLE && this != FINISHED && this != FAILED;
    }

    /**
     * Returns the stages to try after this one, in order. This stage is included, because its plans
     * may not have fixed every region. All earlier stages are also retried before empty regions are
     * created, because a recovered region may have revealed other unavailable regions.
     */
    List<Stage> next() {
        List<Stage> next = new ArrayList<>();
        if (compareTo(DEMOTE) <= 0) {
            add(next, compareTo(GIVE_UP_TIFLASH) < 0 ? GIVE_UP_TIFLASH : this, DEMOTE);
            add(next, GIVE_UP_TIFLASH, DEMOTE);
        }
        add(next, compareTo(CREATE) < 0 ? CREATE : this, RELEASE);
        return next;
    }

    private static void add(List<Stage> stages, Stage first, Stage last) {
        for (Stage stage : values()) {
            if (stage.compareTo(first) >= 0 && stage.compareTo(last) <= 0) {
                stages.add(stage);
            }
        }
    }
}
