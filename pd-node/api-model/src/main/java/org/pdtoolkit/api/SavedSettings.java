package org.pdtoolkit.api;

import java.util.List;
import java.util.Map;

/**
 * The settings in a snapshot, which {@code pd-node snapshot settings} passes to pdctl. Each part
 * has the form in which a PD leader would serve it.
 *
 * @param config the sections of the configuration that belong to the cluster
 * @param schedulers the settings that each scheduler shows, by name
 * @param storedSchedulers the same settings as they are stored
 * @param problems the records that could not be read
 */
public record SavedSettings(
        MemberApi.Members members,
        Map<String, Object> config,
        List<RuleApi.Bundle> rules,
        Map<String, Object> schedulers,
        Map<String, Object> storedSchedulers,
        List<Store> stores,
        List<String> problems) {
    /** A store that is not Tombstone. */
    public record Store(
            String id,
            String address,
            boolean offline,
            Map<String, String> labels,
            double leaderWeight,
            double regionWeight) {}
}
