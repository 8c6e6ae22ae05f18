package org.pdtoolkit.ctl.client;

import static org.pdtoolkit.ctl.client.ServerErrors.means;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.pdtoolkit.units.PdRelease;

/** Maps failed requests to an exit code, a message and a hint. */
final class Failures {
    private static final String CHECK_ADDRESS =
            "check that PD is running there, or pass its client URL with -u or PD_ADDR";
    private static final String NEEDS_NEWER_SERVER =
            "this server's version lacks the endpoint: the command needs pd-node or a newer"
                    + " server. If all commands fail, check that this is a PD client URL";
    private static final int QUOTED_CHARS_MAX = 500;

    /** A failed request to one member. */
    record Failure(
            ExitCode exit,
            Endpoint endpoint,
            String why,
            String hint,
            Throwable cause,
            RequestFailure request) {
        /** Returns the failure of a request that was meant for this member alone. */
        CtlException toException() {
            return new CtlException(
                    exit, endpoint + " " + why, hint, cause, List.of(request), null);
        }

        /**
         * Ranks failures for reporting: a specific error outranks a timeout, which outranks a
         * connection failure.
         */
        private int weight() {
            return switch (exit) {
                case CANNOT_CONNECT -> 0;
                case UNKNOWN_OUTCOME -> 1;
                default -> 2;
            };
        }
    }

    private Failures() {}

    /** Combines the failures of all attempted members into one exception. */
    static CtlException report(Request request, List<Failure> failures) {
        Failure best = failures.get(0);
        Map<String, String> membersByWhy = new LinkedHashMap<>();
        for (Failure failure : failures) {
            best = failure.weight() > best.weight() ? failure : best;
            membersByWhy.merge(
                    failure.why(), failure.endpoint().toString(), (all, one) -> all + ", " + one);
        }
        Failure last = failures.getLast();
        if (!request.isRead() && last.exit() != ExitCode.CANNOT_CONNECT) {
            // Only the last member may have handled a write, so its outcome is the write's.
            best = last;
        }
        List<String> findings = new ArrayList<>();
        membersByWhy.forEach((why, members) -> findings.add(members + " " + why));
        String message = "cannot " + request.what() + ": " + String.join("; ", findings);
        List<RequestFailure> requests =
                new ArrayList<>(failures.stream().map(Failure::request).toList());
        Collections.swap(requests, 0, failures.indexOf(best));
        String hint = best.hint();
        if (hint.equals(NEEDS_NEWER_SERVER)) {
            hint =
                    PdRelease.firstWithRoute(request.path())
                            .map("the command needs pd-server %s or later, or pd-node"::formatted)
                            .orElse(hint);
        }
        return new CtlException(best.exit(), message, hint, best.cause(), requests, null);
    }

    /**
     * Describes a request that was never sent because name lookup, connecting or the TLS handshake
     * failed.
     */
    static Failure notSent(Endpoint endpoint, Dialer.NotSentException exception) {
        IOException cause = exception.getCause();
        TransportFailure transport = TransportFailure.of(exception);
        RequestFailure failure = RequestFailure.of(transport);
        if (transport.inHandshake()) {
            return tls(endpoint, cause, failure);
        }
        String why =
                switch (transport.kind()) {
                    case UNKNOWN_HOST -> "unknown host name";
                    case TIMEOUT -> "connection timed out";
                    case NO_ROUTE -> "no route to host";
                    case REFUSED -> "connection refused";
                    case TLS, OTHER -> reason(cause);
                };
        return new Failure(
                ExitCode.CANNOT_CONNECT,
                endpoint,
                "cannot be reached: " + why,
                CHECK_ADDRESS,
                cause,
                failure);
    }

    private static Failure tls(Endpoint endpoint, IOException cause, RequestFailure failure) {
        String text = reason(cause);
        String why = text;
        String hint = "check that the server uses TLS, then check --cacert, --cert and --key";
        if (cause instanceof TlsDiagnosis diagnosis) {
            hint = diagnosis.hint();
        } else if (cause instanceof SocketTimeoutException) {
            why = "timed out";
        } else if (text.contains("PKIX path") || text.contains("trustAnchors")) {
            why = "the server certificate is not signed by a trusted CA";
            hint = "pass the cluster's CA with --cacert, or set CA_PATH";
        } else if (text.contains("Unsupported or unrecognized SSL message")) {
            why = "the server does not use TLS";
            hint = "use http:// instead of https://, or check the port";
        } else if (text.contains("certificate_required") || text.contains("bad_certificate")) {
            hint = "pass a client certificate that PD trusts with --cert and --key";
        }
        return new Failure(
                ExitCode.CANNOT_CONNECT,
                endpoint,
                "failed the TLS handshake: " + why,
                hint,
                cause,
                failure);
    }

    /** Describes a request that was sent but got no complete response. */
    static Failure noResponse(Request request, Endpoint endpoint, IOException cause) {
        RequestFailure failure = RequestFailure.of(TransportFailure.of(cause));
        boolean timeout = cause instanceof SocketTimeoutException;
        String why = timeout ? "timed out" : "did not return a complete response: " + reason(cause);
        if (!request.isRead()) {
            return new Failure(
                    ExitCode.UNKNOWN_OUTCOME,
                    endpoint,
                    why + "; the request was sent and may have taken effect",
                    "check whether it took effect before you retry, for example with"
                            + " 'pdctl member'",
                    cause,
                    failure);
        }
        if (timeout) {
            String hint = "raise --timeout, or try another member with -u";
            return new Failure(ExitCode.UNKNOWN_OUTCOME, endpoint, why, hint, cause, failure);
        }
        if (cause instanceof SSLException) {
            return tls(endpoint, cause, failure);
        }
        String hint = "check that this is a PD client URL; use https:// if the server requires TLS";
        return new Failure(ExitCode.CANNOT_CONNECT, endpoint, why, hint, cause, failure);
    }

    /** Describes an HTTP error response. */
    static Failure status(Response answer) {
        String said = answer.message();
        String why = "returned [" + answer.status() + "]";
        if (!said.isEmpty()) {
            why += " " + quoted(said);
        }
        ExitCode exit = exitOf(answer.status(), said);
        String hint = answer.error().hintOr(hintOf(exit, answer.status(), said));
        RequestFailure failure =
                new RequestFailure(answer.status(), null, null, answer.error().code(), said);
        return new Failure(exit, answer.from(), why, hint, null, failure);
    }

    /** Describes a gRPC call that ended with a status other than OK. */
    static Failure grpcStatus(
            Endpoint endpoint,
            String method,
            GrpcStatus status,
            String message,
            ErrorDetails error) {
        String why =
                "returned gRPC status "
                        + status
                        + (message.isEmpty() ? "" : ": " + quoted(message));
        RequestFailure failure = new RequestFailure(0, status, null, error.code(), message);
        if (status == GrpcStatus.UNIMPLEMENTED) {
            String hint =
                    "this server does not implement "
                            + method
                            + "; it needs pd-node or a newer server";
            return new Failure(ExitCode.FAILED, endpoint, why, error.hintOr(hint), null, failure);
        }
        ExitCode exit = exitOf(status.httpStatus(), message);
        String hint = error.hintOr(hintOf(exit, status.httpStatus(), message));
        return new Failure(exit, endpoint, why, hint, null, failure);
    }

    private static ExitCode exitOf(int status, String said) {
        if (means(said, Reason.TLS_REQUIRED)) {
            return ExitCode.CANNOT_CONNECT;
        }
        if (status == 503 || means(said, Reason.NO_LEADER)) {
            return ExitCode.NO_LEADER;
        }
        if (means(said, Reason.SERVER_TIMEOUT)) {
            return ExitCode.UNKNOWN_OUTCOME;
        }
        if (means(said, Reason.MISSING_OBJECT)) {
            return ExitCode.NOT_FOUND;
        }
        if (isUnsafeChange(said)) {
            return ExitCode.REFUSED;
        }
        return switch (status) {
            case 401, 403 -> ExitCode.PERMISSION;
            // A missing endpoint says nothing about the requested object.
            case 404, 410 ->
                    means(said, Reason.MISSING_ROUTE) ? ExitCode.FAILED : ExitCode.NOT_FOUND;
            case 408, 504 -> ExitCode.UNKNOWN_OUTCOME;
            case 409, 412 -> ExitCode.REFUSED;
            default -> ExitCode.FAILED;
        };
    }

    private static String hintOf(ExitCode exit, int status, String said) {
        if (means(said, Reason.TLS_REQUIRED)) {
            return "the server requires TLS: use https:// instead of http://, and pass --cacert";
        }
        if (means(said, Reason.MISSING_ROUTE)) {
            return NEEDS_NEWER_SERVER;
        }
        if (isUnsafeChange(said)) {
            return "the remaining members must have been connected for 5 s; check 'pdctl health'";
        }
        if (means(said, Reason.NOT_BOOTSTRAPPED)) {
            return "the cluster is not bootstrapped yet; start a TiKV store that uses this PD";
        }
        if (status == 429) {
            return "PD is rate limiting this request; retry later";
        }
        if (status >= 300 && status < 400) {
            return "the server sent a redirect; pass the target address with -u";
        }
        return switch (exit) {
            case NO_LEADER ->
                    "a majority of members must be up; check 'pdctl health' and retry"
                            + " after a leader is elected";
            case UNKNOWN_OUTCOME -> "check whether the command took effect before you retry";
            case PERMISSION ->
                    "use a certificate (--cert, --key) or a user (--user) that has this permission";
            default -> ServerErrors.hint(status, said);
        };
    }

    /** Returns whether etcd rejected a membership change because it could lose the quorum. */
    private static boolean isUnsafeChange(String said) {
        return means(said, Reason.TOO_FEW_STARTED_MEMBERS) || means(said, Reason.UNHEALTHY_CLUSTER);
    }

    /** Returns a server's message as pdctl shows it. */
    static String quoted(String said) {
        return shortened(ServerErrors.readable(said));
    }

    private static String reason(IOException cause) {
        String text = cause.getMessage();
        return text == null || text.isEmpty() ? cause.getClass().getSimpleName() : shortened(text);
    }

    private static String shortened(String text) {
        return text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "…";
    }
}
