package org.pdtoolkit.schedule.store;

import java.util.Set;
import java.util.function.UnaryOperator;

/** The program and role of a store, which it declares in its labels. TiKV sets no such label. */
public enum StoreKind {
    TIKV("tikv"),
    /** A TiFlash store with its data on its own disk. */
    TIFLASH("tiflash"),
    /** A TiFlash write node, which holds learners and keeps their data in S3. */
    TIFLASH_WRITE("tiflash"),
    /** A TiFlash compute node, which holds no peers. */
    TIFLASH_COMPUTE("tiflash_compute");

    public static final String ENGINE_LABEL = "engine";
    private static final String ROLE_LABEL = "engine_role";

    /** The labels that only the store itself sets. */
    public static final Set<String> LABELS = Set.of(ENGINE_LABEL, ROLE_LABEL);

    private final String engine;

    StoreKind(String engine) {
        this.engine = engine;
    }

    /**
     * Returns the kind of a store.
     *
     * @param label returns the value of a label, or an empty string
     */
    public static StoreKind of(UnaryOperator<String> label) {
        String value = label.apply(ENGINE_LABEL);
        if (!value.startsWith(TIFLASH.engine)) {
            return TIKV;
        }
        if (value.equals(TIFLASH_COMPUTE.engine)) {
            return TIFLASH_COMPUTE;
        }
        return label.apply(ROLE_LABEL).equals("write") ? TIFLASH_WRITE : TIFLASH;
    }

    /** Returns the value of the label {@code engine} that selects this kind. */
    public String engine() {
        return engine;
    }

    /** Returns whether such a store holds the TiFlash replicas of tables. */
    public boolean holdsTiflashReplicas() {
        return this == TIFLASH || this == TIFLASH_WRITE;
    }
}
