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
import org.pdtoolkit.net.port.VerifiedCaller;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.PathDecoder;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.Authorizer.Principal;
import org.pdtoolkit.pdapi.access.EndpointTable.Rule;

/**
 * Checks the caller's roles before an HTTP request is served or forwarded to the leader. Requests
 * to the JSON gateway become RPCs, which {@link RoleInterceptor} checks.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class RoleFilter implements HttpEndpoints {
    /** Lets any role see a 404 or 405, from which clients learn that a route does not exist. */
    private static final Rule NO_ROUTE =
            new Rule(
                    false,
                    Set.of(Role.READER),
                    EndpointTable.Effect.READ,
                    false,
                    false,
                    false,
                    false,
                    false,
                    EndpointTable.Loading.REFUSES);

    private final Authorizer authorizer;
    private final RequestRoles requestRoles;
    private final CallAudit audit;

    public RoleFilter(Authorizer authorizer, RequestRoles requestRoles, CallAudit audit) {
        this.authorizer = authorizer;
        this.requestRoles = requestRoles;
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
                        .map(path -> EndpointTable.ofRoute(call.method(), path))
                        .orElse(NO_ROUTE);
        if (rule.isPublic()) {
            return next.handle(call);
        }
        Optional<String> credentials = call.field("Authorization").map(Credentials::ofHeader);
        return authorizer
                .identify(policy, ForwardedChain.of(call), credentials)
                .thenCompose(principal -> serve(call, rule, policy, principal, next));
    }

    private CompletionStage<HttpReply> serve(
            HttpCall call, Rule rule, RolePolicy policy, Principal principal, HttpHandler next) {
        HttpCall identified = call.withCaller(principal.caller());
        String action = call.method() + " " + Audit.name(call.rawPath());
        Optional<Status> denial = principal.check(rule.roles(), action);
        if (denial.isEmpty() && rule.ownMember()) {
            String path = PathDecoder.decode(call.rawPath());
            denial =
                    requestRoles
                            .ofMemberPath(path, policy, principal.caller().certificate())
                            .flatMap(needs ->
                                    principal.check(needs.roles(), action + needs.detail()));
        }
        if (denial.isEmpty()) {
            return next.handle(identified);
        }
        audit.denied(identified, denial.get());
        return CompletableFuture.completedFuture(reply(denial.get()));
    }

    /**
     * Checks a request that has the effect of another route against the roles of that route.
     *
     * @param caller empty while roles are off
     * @param route the method and the path, as in {@code endpoints.txt}
     * @param action what the caller tried, for the message
     * @return the denial, or empty if the caller may call the route
     */
    public static Optional<HttpReply> checkAs(
            Optional<VerifiedCaller> caller, String route, String action) {
        String[] words = route.split(" ", 2);
        Set<Role> needed = EndpointTable.ofRoute(words[0], ApiRoute.fullPath(words[1])).roles();
        return caller.flatMap(known -> Principal.of(known).check(needed, action))
                .map(RoleFilter::reply);
    }

    private static HttpReply reply(Status denial) {
        int status = Authorizer.httpStatus(denial);
        HttpReply reply =
                HttpResponses.message(status, denial.getDescription()).withErrorOf(denial);
        return status == 401
                ? reply.with("WWW-Authenticate", "Basic realm=\"pd\", charset=\"UTF-8\"")
                : reply;
    }
}
