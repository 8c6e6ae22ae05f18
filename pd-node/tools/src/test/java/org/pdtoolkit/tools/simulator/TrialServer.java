package org.pdtoolkit.tools.simulator;

import java.util.Map;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.wire.metapb.Store;

/** The PD that a {@link BalanceTrial} measures, and its clock. */
interface TrialServer extends SimCluster.Pd, AutoCloseable {
    /** Returns whether time is real, so that a case should shorten its waits. */
    boolean isLive();

    /** Returns the time in monotonic milliseconds. */
    long now();

    /** Sets the stores that execute PD's commands, and registers the first of them. */
    void bootstrap(SimCluster cluster, Store first);

    /** Lets a short time pass, in which the stores execute PD's commands. */
    void step();

    /** Allocates consecutive ids and returns the first. */
    long allocateIds(int count);

    void putStore(Store store, double peersPerMinute);

    void deleteStore(long id);

    /** Sends a heartbeat for every running store. */
    void reportStores();

    void set(Setting setting, Object value);

    void configureHotScheduler(Map<String, String> settings);

    /** Adds the placement rule that gives every region one learner on TiFlash. */
    void addTiflashRule();

    /** Returns whether PD has started its schedulers. */
    boolean isScheduling();

    /** Transfers PD's leadership to another member, and returns when that member leads. */
    void changeLeader();

    @Override
    void close();
}
