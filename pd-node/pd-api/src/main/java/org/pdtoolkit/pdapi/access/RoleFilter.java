package org.pdtoolkit.pdapi.access;

import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.Authorizer.Principal;
import org.pdtoolkit.pdapi.access.RoleTable.Rule;

/**
 * Checks the caller's roles before an HTTP request is served or forwarded to the leader. Requests
 * to the JSON gateway become RPCs, which {@link RoleInterceptor} checks.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RoleFilter implements HttpEndpoints {
    /** Lets any role see a 404 or 405, from which clients learn that a route does not exist. */
    private static final Rule NO_ROUTE = new Rule(false, Set.of(Role.READER), false, false);

    private final Authorizer authorizer;
    private final CallAudit audit;

    public RoleFilter(Authorizer authorizer, CallAudit audit) {
        this.authorizer = authorizer;
        this.audit = audit;
    }

    @Override
    public void addTo(Router router) {
        router.withGuard((call, next) -> check(router, call, next));
    }

    private CompletionStage<HttpReply> check(Router router, HttpCall call, HttpHandler next) {
        RolePolicy policy = authorizer.policy();
        if (!policy.enabled()) {
            return next.handle(call);
        }
        Rule rule =
                router.template(call)
                        .map(path -> RoleTable.ofRoute(call.method(), path))
                        .orElse(NO_ROUTE);
        if (rule.isPublic()) {
            return next.handle(call);
        }
        Optional<String> credentials = call.field("Authorization").map(Credentials::ofHeader);
        return authorizer
                .identify(policy, ForwardedChain.of(call), credentials)
                .thenCompose(principal -> serve(call, rule, principal, next));
    }

    private CompletionStage<HttpReply> serve(
            HttpCall call, Rule rule, Principal principal, HttpHandler next) {
        HttpCall identified = call.withCaller(principal.caller());
        Optional<Status> denial =
                principal.check(rule.roles(), call.method() + " " + Audit.name(call.rawPath()));
        if (denial.isEmpty()) {
            return next.handle(identified);
        }
        audit.denied(identified, denial.get());
        int status = Authorizer.httpStatus(denial.get());
        HttpReply reply = HttpResponses.message(status, denial.get().getDescription());
        return CompletableFuture.completedFuture(
                status == 401
                        ? reply.with("WWW-Authenticate", "Basic realm=\"pd\", charset=\"UTF-8\"")
                        : reply);
    }
}
