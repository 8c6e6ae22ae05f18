package org.pdtoolkit.pdapi.http.maintenance;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks.Task;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.V2Api;

/**
 * Endpoints through which tools register maintenance tasks, so that only one runs at a time.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MaintenanceEndpoints implements HttpEndpoints {
    private static final String NONE_OF_TYPE = "No maintenance task is running for this type";

    private final MaintenanceTasks tasks;

    public MaintenanceEndpoints(MaintenanceTasks tasks) {
        this.tasks = tasks;
    }

    @Override
    public void addTo(Router router) {
        router.add(AdminApi.TASKS, endpoint((call, variables) -> running()))
                .add(AdminApi.TASK, endpoint((call, variables) -> running(variables.get(0))))
                .add(AdminApi.START_TASK, endpoint(this::start))
                .add(AdminApi.END_TASK, endpoint(this::end));
    }

    private static HttpEndpoint endpoint(HttpEndpoint page) {
        return (call, variables) -> V2Api.answer(() -> page.handle(call, variables));
    }

    private static HttpReply compact(int status, Object value) {
        return HttpReply.of(
                status, HttpResponses.JSON_V2, GoJson.compact(json -> GoJson.value(json, value)));
    }

    private CompletionStage<HttpReply> running() {
        return tasks.running()
                .thenApply(task ->
                        task.map(one -> compact(200, List.of(describe(one))))
                                .orElseGet(() ->
                                        V2Api.message(404, "No maintenance task is running")));
    }

    private CompletionStage<HttpReply> running(String type) {
        return tasks.running()
                .thenApply(task ->
                        task.filter(one -> one.type().equals(type))
                                .map(one -> compact(200, describe(one)))
                                .orElseGet(() -> V2Api.message(404, NONE_OF_TYPE)));
    }

    private CompletionStage<HttpReply> start(HttpCall call, List<String> variables) {
        String description = new String(call.body(), StandardCharsets.UTF_8);
        return tasks.start(variables.get(0), variables.get(1), description)
                .thenApply(other ->
                        other.map(task ->
                                        conflict(
                                                "Another maintenance task is" + " already running",
                                                task))
                                .orElseGet(() ->
                                        V2Api.message(
                                                200,
                                                "Maintenance task started" + " successfully.")));
    }

    private CompletionStage<HttpReply> end(HttpCall call, List<String> variables) {
        String type = variables.get(0);
        String id = variables.get(1);
        return tasks.end(type, id)
                .thenApply(found -> {
                    if (found.filter(task -> task.type().equals(type)).isEmpty()) {
                        return V2Api.message(404, NONE_OF_TYPE);
                    }
                    return found.get().id().equals(id)
                            ? V2Api.message(200, "Maintenance task deleted successfully.")
                            : conflict("Task ID does not match the current task", found.get());
                });
    }

    private static HttpReply conflict(String text, Task task) {
        record Conflict(String error, AdminApi.Task existingTask) {}
        return compact(409, new Conflict(text, describe(task)));
    }

    private static AdminApi.Task describe(Task task) {
        return new AdminApi.Task(task.type(), task.id(), task.startSeconds(), task.description());
    }
}
