package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.units.GoDuration;

/** A store that pd-node has refused in the last ten minutes. pd-server does not report them. */
public record RefusedStore(RefusedStores.Refusal refusal, long ageMillis) {
    /** Evaluates a response of the store list. */
    public static List<RefusedStore> list(StoreApi.Stores storeList) {
        return storeList.refusedStores().stream().map(RefusedStore::of).toList();
    }

    private static RefusedStore of(StoreApi.RefusedStore json) {
        RefusedStores.Cause cause =
                Stream.of(RefusedStores.Cause.values())
                        .filter(known -> known.text().equals(json.cause()))
                        .findAny()
                        .orElse(RefusedStores.Cause.INVALID);
        return new RefusedStore(
                new RefusedStores.Refusal(
                        json.id(), json.address(), cause, json.reason(), json.nextStep()),
                json.ageMs());
    }

    /** Returns whether this is the store of this cluster that has the given id. */
    public boolean is(long storeId) {
        return refusal.storeId() == storeId && refusal.cause() != RefusedStores.Cause.CLUSTER;
    }

    /** Describes the refusal, as a sentence without its final period. */
    public String finding() {
        return "PD refused "
                + refusal.store()
                + ", "
                + GoDuration.formatWholeSeconds(ageMillis)
                + " ago: "
                + refusal.reason();
    }

    /** Returns the way out, beginning with the store's name. */
    public String nextStep() {
        return "for " + refusal.store() + ", " + refusal.nextStep();
    }
}
