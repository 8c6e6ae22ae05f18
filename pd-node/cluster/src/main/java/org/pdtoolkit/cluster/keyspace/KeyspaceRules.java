package org.pdtoolkit.cluster.keyspace;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * Validates and applies changes to a keyspace, without side effects. An invalid change throws
 * {@link ApiException}.
 */
final class KeyspaceRules {
    static final String DEFAULT_NAME = "DEFAULT";
    static final long DEFAULT_ID = 0;

    private static final Pattern NAME = Pattern.compile("[-A-Za-z0-9_]{1,255}");

    /**
     * Maximum size of a keyspace record, which must fit into one gRPC response. Equals the default
     * of {@code max-request-bytes}.
     */
    private static final int BYTES_MAX = 1_536 << 10;

    /** Config keys that only PD sets. They are ignored in a request that creates a keyspace. */
    private static final Set<String> RESERVED_SETTINGS =
            Set.of(MetaServiceGroups.GROUP, MetaServiceGroups.ADDRESSES, "tso_keyspace_group_id");

    private KeyspaceRules() {}

    static boolean isLegalName(String name) {
        return NAME.matcher(name).matches() && !name.equals(DEFAULT_NAME);
    }

    static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new ApiException(DataErrors.KEYSPACE_NAME, name);
        }
        if (name.equals(DEFAULT_NAME)) {
            throw new ApiException(DataErrors.KEYSPACE_NAME_PROTECTED, name);
        }
    }

    static void checkId(long id) {
        if (id > KeyspaceDirectory.ID_MAX) {
            throw new ApiException(
                    DataErrors.KEYSPACE_ID,
                    Long.toString(id),
                    Long.toString(KeyspaceDirectory.ID_MAX));
        }
        if (id == DEFAULT_ID) {
            throw new ApiException(DataErrors.KEYSPACE_ID_PROTECTED, Long.toString(id));
        }
    }

    /** Rejects changes of config keys that are fixed when a keyspace is created. */
    static void checkMutable(Map<String, Optional<String>> changes) {
        if (Optional.of(KeyspaceDirectory.KEYSPACE_LEVEL_GC)
                .equals(changes.get(KeyspaceDirectory.GC_MODE))) {
            throw new ApiException(DataErrors.KEYSPACE_CONFIG_FIXED, "keyspace level GC");
        }
        if (changes.containsKey(KeyspaceDirectory.BOUND_TYPE)) {
            throw new ApiException(DataErrors.KEYSPACE_CONFIG_FIXED, "region bound type");
        }
    }

    static KeyspaceMeta created(
            long id,
            String name,
            KeyspaceState state,
            Map<String, String> settings,
            long unixSeconds) {
        Map<String, String> kept = new TreeMap<>(settings);
        kept.keySet().removeAll(RESERVED_SETTINGS);
        return sizeChecked(
                KeyspaceMeta.newBuilder()
                        .setId((int) id)
                        .setName(name)
                        .setState(state)
                        .setCreatedAt(unixSeconds)
                        .setStateChangedAt(unixSeconds)
                        .putAllConfig(kept)
                        .build());
    }

    /**
     * Returns the keyspace in the state {@code to}, or unchanged if it is already in that state.
     */
    static KeyspaceMeta withState(KeyspaceMeta keyspace, int to, long unixSeconds) {
        KeyspaceState from = keyspace.getState();
        if (from.getNumber() == to) {
            return keyspace;
        }
        KeyspaceState wanted = KeyspaceState.forNumber(to);
        if (wanted == null || !isAllowedTransition(from, wanted)) {
            throw new ApiException(
                    DataErrors.KEYSPACE_STATE,
                    from.name(),
                    wanted == null ? Integer.toString(to) : wanted.name());
        }
        return keyspace.toBuilder().setState(wanted).setStateChangedAt(unixSeconds).build();
    }

    private static boolean isAllowedTransition(KeyspaceState from, KeyspaceState to) {
        return switch (from) {
            case ENABLED -> to == KeyspaceState.DISABLED;
            case DISABLED -> to == KeyspaceState.ENABLED || to == KeyspaceState.ARCHIVED;
            case ARCHIVED -> to == KeyspaceState.TOMBSTONE;
            case TOMBSTONE, UNRECOGNIZED -> false;
        };
    }

    /**
     * Returns the keyspace with its config changed.
     *
     * @param changes the new values by key; an empty value removes the key
     * @param expected the required current values; an empty value requires the key to be absent
     */
    static KeyspaceMeta withConfig(
            KeyspaceMeta keyspace,
            Map<String, Optional<String>> changes,
            Map<String, Optional<String>> expected) {
        KeyspaceState state = keyspace.getState();
        if (state != KeyspaceState.ENABLED && state != KeyspaceState.DISABLED) {
            throw new ApiException(DataErrors.KEYSPACE_CONFIG_STATE, state.name());
        }
        expected.forEach(
                (name, value) -> requireSetting(name, value, keyspace.getConfigMap().get(name)));
        KeyspaceMeta.Builder changed = keyspace.toBuilder();
        changes.forEach((name, value) ->
                value.ifPresentOrElse(
                        present -> changed.putConfig(name, present),
                        () -> changed.removeConfig(name)));
        KeyspaceMeta result = changed.build();
        if (KeyspaceDirectory.managesOwnGc(result) != KeyspaceDirectory.managesOwnGc(keyspace)) {
            // Reject a switch between unified and keyspace-level GC: the keyspace's barriers and
            // safe points would not carry over to the other mode.
            throw new ApiException(
                    DataErrors.KEYSPACE_CONFIG_FIXED,
                    KeyspaceDirectory.GC_MODE
                            + " cannot change from or to "
                            + KeyspaceDirectory.KEYSPACE_LEVEL_GC
                            + " after the keyspace is created");
        }
        return result.getSerializedSize() > keyspace.getSerializedSize()
                ? sizeChecked(result)
                : result;
    }

    private static KeyspaceMeta sizeChecked(KeyspaceMeta keyspace) {
        if (keyspace.getSerializedSize() > BYTES_MAX) {
            throw new ApiException(
                    DataErrors.KEYSPACE_TOO_LARGE,
                    keyspace.getName(),
                    keyspace.getSerializedSize(),
                    BYTES_MAX);
        }
        return keyspace;
    }

    private static void requireSetting(String name, Optional<String> expected, String actual) {
        if (expected.isEmpty() && actual != null) {
            throw preconditionFailed(name + " must be absent");
        }
        if (expected.isPresent() && actual == null) {
            throw preconditionFailed(name + " does not exist");
        }
        if (expected.isPresent() && !expected.get().equals(actual)) {
            throw preconditionFailed(
                    "key=" + name + " expected=" + expected.get() + " actual=" + actual);
        }
    }

    private static ApiException preconditionFailed(String condition) {
        return new ApiException(DataErrors.KEYSPACE_CONFIG_EXPECTED, condition);
    }
}
