package org.pdtoolkit.tests.process.crash;

/**
 * A code location at which a member can be crashed, with the scenario that makes a member reach it.
 */
enum CrashPoint {
    BEFORE_LOG_APPEND(at("storage.file.FileLogStore", "append").before(), Scenario.LEADER),
    LOG_WRITTEN_NOT_FORCED(at("storage.file.FrameFile", "force").before(), Scenario.LEADER),
    LOG_FORCED_NOT_COUNTED(at("storage.file.FileLogStore", "append").after(), Scenario.LEADER),
    FOLLOWER_FORCED_NOT_ANSWERED(
            at("storage.file.FileLogStore", "append").after(), Scenario.FOLLOWER),
    LEADER_SENT_NOT_WRITTEN(at("member.loop.ConsensusLoop", "sendEarly").after(), Scenario.LEADER),
    BEFORE_SEND(at("member.peer.PeerTransport", "send").before(), Scenario.FOLLOWER),
    VOTE_NOT_WRITTEN(at("member.disk.RaftLog", "append").before(), Scenario.ELECTION),
    VOTE_WRITTEN_NOT_SENT(at("member.disk.RaftLog", "append").after(), Scenario.ELECTION),
    COMMITTED_NOT_APPLIED(at("member.loop.ConsensusLoop", "handOver").before(), Scenario.LEADER),
    BEFORE_STORE_COMMIT(at("storage.file.FileOrderedStore", "commit").before(), Scenario.FOLLOWER),
    AFTER_STORE_COMMIT(at("storage.file.FileOrderedStore", "commit").after(), Scenario.FOLLOWER),
    APPLIED_NOT_ANSWERED(at("kv.machine.KvMachine", "apply").after(), Scenario.LEADER),
    ANSWERED(at("member.loop.ApplyLoop", "applyNormal").after(), Scenario.LEADER),
    WATCHERS_NOT_TOLD(at("kv.watch.WatchHub", "onPublished").before(), Scenario.LEADER),
    BEFORE_STORE_SYNC(at("storage.file.FileOrderedStore", "sync").before(), Scenario.FOLLOWER),
    AFTER_STORE_SYNC(at("storage.file.FileOrderedStore", "sync").after(), Scenario.LEADER),
    BEFORE_LOG_CUT(at("storage.file.FileLogStore", "compact").before(), Scenario.FOLLOWER),
    AFTER_LOG_CUT(at("storage.file.FileLogStore", "compact").after(), Scenario.LEADER),
    BEFORE_NEW_SEGMENT(at("storage.file.LogSegments", "roll").before(), Scenario.LEADER),
    AFTER_NEW_SEGMENT(at("storage.file.LogSegments", "roll").after(), Scenario.FOLLOWER),
    BEFORE_STATE_REWRITTEN(
            at("storage.file.StateRewrite", "publish").before(), Scenario.COMPACTION),
    AFTER_STATE_REWRITTEN(at("storage.file.StateRewrite", "publish").after(), Scenario.COMPACTION),
    COMPACTION_PLANNED_NOT_WRITTEN(at("kv.mvcc.Compactor", "plan").after(), Scenario.COMPACTION),
    COMPACTION_WRITTEN_NOT_SEEN(at("kv.mvcc.Compactor", "applyStep").before(), Scenario.COMPACTION),
    MEMBER_CHANGE_NOT_APPLIED(at("member.group.Membership", "apply").before(), Scenario.MEMBERS),
    MEMBER_CHANGE_NOT_WRITTEN(at("member.group.Membership", "apply").after(), Scenario.MEMBERS),
    SNAPSHOT_BEGUN(at("member.loop.SnapshotTransfer", "source").after(), Scenario.SENDS_SNAPSHOT),
    SNAPSHOT_ARRIVES(
            at("storage.file.FileSnapshotStore", "create").after(), Scenario.TAKES_SNAPSHOT),
    BEFORE_SNAPSHOT_INSTALLED(
            at("kv.machine.KvMachine", "install").before(), Scenario.TAKES_SNAPSHOT),
    AFTER_SNAPSHOT_INSTALLED(
            at("kv.machine.KvMachine", "install").after(), Scenario.TAKES_SNAPSHOT),
    LOG_NOT_RESET_AFTER_SNAPSHOT(
            at("storage.file.FileLogStore", "reset").before(), Scenario.TAKES_SNAPSHOT),
    LOG_OPEN_NODE_NOT_STARTED(at("member.NodeRuntime", "start").before(), Scenario.RESTART),
    WINDOW_NOT_SAVED(at("placement.tso.TimestampWindow", "extend").before(), Scenario.LEADER),
    WINDOW_SAVED_NOT_USED(at("placement.tso.TimestampWindow", "saved").before(), Scenario.LEADER),
    TIMESTAMP_TAKEN_NOT_SENT(
            at("placement.tso.TimestampOracle", "allocate").after(), Scenario.LEADER),
    CAMPAIGN_WON_NOT_SERVING(
            at("placement.election.LeaderElection", "beginTerm").before(), Scenario.TRANSFER);

    /** Which member a test crashes, and the event that makes that member reach the crash point. */
    enum Scenario {
        /** Crashes the PD leader under load. */
        LEADER,
        /** Crashes a follower under load. */
        FOLLOWER,
        /** Kills the leader, and crashes one of the two remaining members during the election. */
        ELECTION,
        /** Crashes the target of a leader transfer. */
        TRANSFER,
        /** Crashes the leader while it sends a snapshot to a restarted member. */
        SENDS_SNAPSHOT,
        /** Crashes a restarted member while it receives a snapshot. */
        TAKES_SNAPSHOT,
        /**
         * Crashes any member while keys are overwritten repeatedly and their history is compacted.
         */
        COMPACTION,
        /** Crashes any member while a learner is being added or removed. */
        MEMBERS,
        /** Crashes a member during startup. */
        RESTART
    }

    /**
     * A server method to instrument.
     *
     * @param type the class name
     * @param entry true to crash on entry, false to crash on normal return
     */
    record Place(String type, String method, boolean entry) {
        Place before() {
            return this;
        }

        Place after() {
            return new Place(type, method, false);
        }
    }

    private final Place place;
    private final Scenario scene;

    CrashPoint(Place place, Scenario scene) {
        this.place = place;
        this.scene = scene;
    }

    private static Place at(String type, String method) {
        return new Place("org.pdtoolkit." + type, method, true);
    }

    Place place() {
        return place;
    }

    Scenario scene() {
        return scene;
    }
}
