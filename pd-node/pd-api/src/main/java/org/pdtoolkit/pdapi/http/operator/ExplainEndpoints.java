package org.pdtoolkit.pdapi.http.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Why a region or a store is moved or left alone: a list with who says so, the reason, and the
 * store that it is about. Other PDs have no such pages.
 */
public final class ExplainEndpoints implements HttpEndpoints {
    private final PdCluster founded;
    private final PdScheduling cluster;

    public ExplainEndpoints(PdCluster founded, PdScheduling cluster) {
        this.founded = founded;
        this.cluster = cluster;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .add("GET", "/explain/region/{id}", this::region)
                .add("GET", "/explain/store/{id}", this::store);
    }

    /** Collects answers, each once. */
    private static final class Answers {
        private final Set<Map<String, Object>> all = new LinkedHashSet<>();

        /**
         * @param store 0: the reason is not about a store
         */
        void add(String who, String reason, long store) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("who", who);
            json.put("reason", reason);
            if (store != 0) {
                json.put("store", store);
            }
            all.add(json);
        }

        List<Object> list() {
            return new ArrayList<>(all);
        }
    }

    private CompletionStage<HttpReply> region(HttpCall call, List<String> variables) {
        long id = GoNumbers.id(variables.get(0));
        return cluster.ask(state -> region(state, id)).thenApply(json -> Replies.tree(200, json));
    }

    private static List<Object> region(Scheduling state, long id) {
        Region region = state.cluster().regions().get(id);
        if (region == null) {
            throw new Refusal(RequestErrors.REGION_NOT_THERE, Long.toUnsignedString(id));
        }
        Answers answers = new Answers();
        halted(state, answers);
        Operator running = state.operators().get(id);
        if (running != null) {
            answers.add("operators", "at work: " + shortText(running), 0);
        }
        List<Operator> found =
                state.patrol()
                        .check()
                        .check(
                                region,
                                (by, reason, regionId, storeId) ->
                                        answers.add(by, ReasonText.of(reason), storeId));
        found.forEach(operator -> answers.add("checkers", "would do: " + shortText(operator), 0));
        return answers.list();
    }

    private static void halted(Scheduling state, Answers answers) {
        if (state.cluster().halted()) {
            answers.add("settings", "halt-scheduling is on: nothing begins by itself", 0);
        }
        if (!state.patrol().prepared()) {
            answers.add("patrol", "not enough regions have reported since this leader began", 0);
        }
    }

    private static String shortText(Operator operator) {
        return operator.description() + " (" + operator.brief() + ")";
    }

    private CompletionStage<HttpReply> store(HttpCall call, List<String> variables) {
        long id = GoNumbers.id(variables.get(0));
        return cluster.ask(state -> store(state, id)).thenApply(json -> Replies.tree(200, json));
    }

    private static List<Object> store(Scheduling state, long id) {
        Store store = state.cluster().stores().get(id);
        if (store == null) {
            throw new Refusal(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
        }
        Answers answers = new Answers();
        halted(state, answers);
        Map<StoreFilter.Role, String> roles = new LinkedHashMap<>();
        roles.put(StoreFilter.Role.LEADER_TARGET, "takes no leaders: ");
        roles.put(StoreFilter.Role.REGION_TARGET, "takes no peers: ");
        roles.put(StoreFilter.Role.LEADER_SOURCE, "gives no leaders: ");
        roles.put(StoreFilter.Role.REGION_SOURCE, "gives no peers: ");
        roles.forEach(
                (role, consequence) -> {
                    Reason reason =
                            StoreFilter.check(state.cluster(), store, role, Priority.MEDIUM);
                    if (reason != null) {
                        answers.add("state of the store", consequence + ReasonText.of(reason), id);
                    }
                });
        state.schedulers()
                .explainStore(id)
                .forEach(
                        (scheduler, verdict) -> {
                            if (verdict.asSource() != null) {
                                String why = ReasonText.of(verdict.asSource());
                                answers.add(scheduler, "moves nothing away: " + why, id);
                            }
                            if (verdict.asTarget() != null) {
                                String why = ReasonText.of(verdict.asTarget());
                                answers.add(scheduler, "moves nothing there: " + why, id);
                            }
                        });
        return answers.list();
    }
}
