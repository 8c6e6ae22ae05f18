package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.preview.ChangePreview;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.text.Words;

/** {@code store delete}: takes one or several stores offline. */
final class StoreDeletion {

    private StoreDeletion() {}

    /**
     * Deletes the stores. PD takes one store per request, so several are checked together first.
     */
    static void run(Invocation call, List<String> storeIds, boolean destroyed) {
        List<String> ids = storeIds.stream().distinct().toList();
        List<Request> requests = new ArrayList<>();
        for (String id : ids) {
            requests.add(
                    new Request(
                            "delete store " + id,
                            StoreApi.DELETE.at(id).query(destroyed ? "force=true" : "")));
        }
        call.predict(() -> ids.stream().map(id -> effect(call, id)).toList());
        call.stopIfDryRun(requests);
        if (ids.size() > 1) {
            checkTogether(call, ids, requests, destroyed);
        }
        Confirmation.ask(
                call,
                Words.allStores(ids)
                        + " will be drained and removed from the cluster"
                        + (destroyed ? ", irreversibly" : ""),
                String.join(" ", call.arguments()),
                requests);
        for (int i = 0; i < requests.size(); i++) {
            try {
                call.client().call(requests.get(i));
            } catch (CtlException e) {
                throw i == 0 ? e : partial(e, ids.subList(0, i));
            }
        }
        call.success(ids.size() == 1 ? Map.of("store_id", ids.get(0)) : Map.of("store_ids", ids));
    }

    /** Fails before the first request if PD would reject a later one. */
    private static void checkTogether(
            Invocation call, List<String> ids, List<Request> requests, boolean destroyed) {
        DryRunApi.Validation validation =
                call.client(ChangePreview.TIMEOUT).validate(List.of(), requests);
        if (validation != null && validation.complete()) {
            return;
        }
        Map<Long, StoreStatus> stores = StoreStatus.readAll(call.client());
        ids.forEach(id -> effect(call, id));
        int left = 0;
        boolean tikv = false;
        for (StoreStatus store : stores.values()) {
            boolean named = ids.contains(store.idText());
            boolean holdsReplicas = store.stays() && !store.info().tiflash();
            left += holdsReplicas && !named ? 1 : 0;
            tikv |= holdsReplicas && named;
        }
        long wanted = call.client().get("get the settings", ConfigApi.REPLICATION).maxReplicas();
        if (tikv && !destroyed && left < wanted) {
            throw CtlException.failed(
                    "cannot delete "
                            + Words.allStores(ids)
                            + ": the number of Up stores would be "
                            + left
                            + ", but max-replicas is "
                            + wanted,
                    "add a store first, or lower max-replicas");
        }
    }

    private static CtlException partial(CtlException cause, List<String> deleted) {
        return new CtlException(
                cause.exit() == ExitCode.INTERRUPTED ? cause.exit() : ExitCode.PARTIAL,
                "set " + Words.allStores(deleted) + " Offline, but " + cause.getMessage(),
                "'pdctl store' shows the states; 'pdctl store cancel-delete ID' keeps a store",
                cause);
    }

    private static Effect effect(Invocation call, String id) {

        return new Effect(
                "state of store " + id, StoreStatus.read(call.client(), id).state(), "Offline");
    }
}
