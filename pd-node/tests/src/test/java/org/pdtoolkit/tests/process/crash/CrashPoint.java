package org.pdtoolkit.tests.process.crash;

/**
 * A code location at which a member can be crashed, with the scenario that makes a member reach it.
 */
enum CrashPoint {
    BEFORE_LOG_APPEND(at("storage.file.FileLogStore", "append").before(), Scene.LEADER),
    LOG_WRITTEN_NOT_FORCED(at("storage.file.FrameFile", "force").before(), Scene.LEADER),
    LOG_FORCED_NOT_COUNTED(at("storage.file.FileLogStore", "append").after(), Scene.LEADER),
    FOLLOWER_FORCED_NOT_ANSWERED(at("storage.file.FileLogStore", "append").after(), Scene.FOLLOWER),
    LEADER_SENT_NOT_WRITTEN(at("member.loop.ConsensusLoop", "sendEarly").after(), Scene.LEADER),
    BEFORE_SEND(at("member.peer.PeerTransport", "send").before(), Scene.FOLLOWER),
    VOTE_NOT_WRITTEN(at("member.disk.RaftLog", "append").before(), Scene.ELECTION),
    VOTE_WRITTEN_NOT_SENT(at("member.disk.RaftLog", "append").after(), Scene.ELECTION),
    COMMITTED_NOT_APPLIED(at("member.loop.ConsensusLoop", "handOver").before(), Scene.LEADER),
    BEFORE_STORE_COMMIT(at("storage.file.FileOrderedStore", "commit").before(), Scene.FOLLOWER),
    AFTER_STORE_COMMIT(at("storage.file.FileOrderedStore", "commit").after(), Scene.FOLLOWER),
    APPLIED_NOT_ANSWERED(at("kv.machine.KvMachine", "apply").after(), Scene.LEADER),
    ANSWERED(at("member.loop.ApplyLoop", "applyNormal").after(), Scene.LEADER),
    WATCHERS_NOT_TOLD(at("kv.watch.WatchHub", "onPublished").before(), Scene.LEADER),
    BEFORE_STORE_SYNC(at("storage.file.FileOrderedStore", "sync").before(), Scene.FOLLOWER),
    AFTER_STORE_SYNC(at("storage.file.FileOrderedStore", "sync").after(), Scene.LEADER),
    BEFORE_LOG_CUT(at("storage.file.FileLogStore", "compact").before(), Scene.FOLLOWER),
    AFTER_LOG_CUT(at("storage.file.FileLogStore", "compact").after(), Scene.LEADER),
    BEFORE_NEW_SEGMENT(at("storage.file.LogSegments", "roll").before(), Scene.LEADER),
    AFTER_NEW_SEGMENT(at("storage.file.LogSegments", "roll").after(), Scene.FOLLOWER),
    BEFORE_STATE_REWRITTEN(at("storage.file.StateRewrite", "publish").before(), Scene.COMPACTION),
    AFTER_STATE_REWRITTEN(at("storage.file.StateRewrite", "publish").after(), Scene.COMPACTION),
    COMPACTION_PLANNED_NOT_WRITTEN(at("kv.mvcc.Compactor", "plan").after(), Scene.COMPACTION),
    COMPACTION_WRITTEN_NOT_SEEN(at("kv.mvcc.Compactor", "carryOut").before(), Scene.COMPACTION),
    MEMBER_CHANGE_NOT_APPLIED(at("member.group.Membership", "apply").before(), Scene.MEMBERS),
    MEMBER_CHANGE_NOT_WRITTEN(at("member.group.Membership", "apply").after(), Scene.MEMBERS),
    SNAPSHOT_BEGUN(at("member.loop.SnapshotTransfer", "source").after(), Scene.SENDS_SNAPSHOT),
    SNAPSHOT_ARRIVES(at("storage.file.FileSnapshotStore", "create").after(), Scene.TAKES_SNAPSHOT),
    BEFORE_SNAPSHOT_INSTALLED(at("kv.machine.KvMachine", "install").before(), Scene.TAKES_SNAPSHOT),
    AFTER_SNAPSHOT_INSTALLED(at("kv.machine.KvMachine", "install").after(), Scene.TAKES_SNAPSHOT),
    LOG_NOT_RESET_AFTER_SNAPSHOT(
            at("storage.file.FileLogStore", "reset").before(), Scene.TAKES_SNAPSHOT),
    LOG_OPEN_NODE_NOT_STARTED(at("member.NodeRuntime", "start").before(), Scene.RESTART),
    WINDOW_NOT_SAVED(at("placement.tso.TimestampWindow", "extend").before(), Scene.LEADER),
    WINDOW_SAVED_NOT_USED(at("placement.tso.TimestampWindow", "saved").before(), Scene.LEADER),
    TIMESTAMP_TAKEN_NOT_SENT(at("placement.tso.TimestampOracle", "allocate").after(), Scene.LEADER),
    CAMPAIGN_WON_NOT_SERVING(
            at("placement.election.LeaderElection", "enterOffice").before(), Scene.TRANSFER);

    /** The member to crash (the victim), and the event that takes it to the crash point. */
    enum Scene {
        /** The PD leader, under load. */
        LEADER,
        /** Any other member, under load. */
        FOLLOWER,
        /** One of the two remaining members after the leader is killed. */
        ELECTION,
        /** The target of a leader transfer. */
        TRANSFER,
        /** The leader, when a restarted member needs a snapshot. */
        SENDS_SNAPSHOT,
        /** A restarted member that needs a snapshot. */
        TAKES_SNAPSHOT,
        /** Any member, while keys are overwritten repeatedly and their history is compacted. */
        COMPACTION,
        /** Any member, when a learner is added or removed. */
        MEMBERS,
        /** A member during startup. */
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
    private final Scene scene;

    CrashPoint(Place place, Scene scene) {
        this.place = place;
        this.scene = scene;
    }

    private static Place at(String type, String method) {
        return new Place("org.pdtoolkit." + type, method, true);
    }

    Place place() {
        return place;
    }

    Scene scene() {
        return scene;
    }
}
