package org.pdtoolkit.ctl.client;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Interprets the text of PD's and etcd's error responses. No other class depends on that text. */
final class ServerErrors {
    private static final Pattern CODE = Pattern.compile("\\[PD:\\w+:(Err\\w+)]");

    /**
     * Matches the errors for a missing object. The HTTP status is not enough, because PD returns
     * 400 or 500 for many of them.
     */
    private static final Pattern MISSING =
            Pattern.compile(
                    "^\\[PD:\\w+:(Err\\w*Not(Found|Exist)|ErrInvalidStoreID)]|etcdserver:"
                            + " member not found"
                            + "|^(operator not found|keyspace does not exist)$"
                            + "|^the label key \\S+ does not exist");

    /** Matches the errors whose cause is in the server rather than in the request. */
    private static final Pattern INTERNAL =
            Pattern.compile(
                    "(?i)^$|^null$|panic|runtime error|internal (server"
                            + " )?error|exception|\\[PD:(etcd|leveldb|os|io|grpc):");

    /**
     * Matches the whole response of a member that has no leader to pass a request to. As part of a
     * longer message, these words may come from a handler that has begun its work. After "redirect
     * failed", the leader may have received the request.
     */
    private static final Pattern NOT_HANDLED =
            Pattern.compile(
                    "(\\[PD:\\w+:\\w+])?(redirect finds no leader|redirect to not leader"
                            + "|leader is nil|server not started|no leader|no service)");

    private static final Pattern WRONG_TYPE =
            Pattern.compile(
                    "json: cannot unmarshal (.+?) into Go struct field"
                            + " (?:\\w*\\.)?(\\S+) of type (\\S+)");
    private static final Pattern NOT_A_NUMBER =
            Pattern.compile("strconv\\.\\w+: parsing (.+): invalid syntax");
    private static final Pattern BAD_LABEL =
            Pattern.compile("(.*) does not match format \"?\\^(\\[\\$]\\?)?\\[.*");

    /** Matches the errors of Go's decoders, which do not say what is expected. */
    private static final Pattern UNDECODABLE =
            Pattern.compile("unmarshal|, but got |invalid syntax|\\btime: |invalid duration");

    private ServerErrors() {}

    /** Returns whether a server's message gives the reason. */
    static boolean means(String said, Reason reason) {
        return switch (reason) {
            case MISSING_ROUTE -> said.contains("404 page not found");
            case MISSING_OBJECT -> MISSING.matcher(said).find();
            case NOT_BOOTSTRAPPED ->
                    said.contains("ErrNotBootstrapped")
                            || said.contains("TiKV cluster not bootstrapped");
            case NO_LEADER ->
                    said.contains("ErrRedirect")
                            || said.contains("ErrLeaderNil")
                            || said.contains("ErrServerNotStarted")
                            || said.contains("etcdserver: no leader")
                            || said.contains("not leader");
            case NOT_HANDLED -> NOT_HANDLED.matcher(said).matches();
            case NO_RAFT_LEADER -> said.equals("etcdserver: no leader");
            case SERVER_TIMEOUT ->
                    said.contains("etcdserver: request timed out")
                            || said.contains("context deadline exceeded");
            case TLS_REQUIRED -> said.contains("HTTP request to an HTTPS server");
            case UNHEALTHY_CLUSTER -> said.contains("etcdserver: unhealthy cluster");
            case TOO_FEW_STARTED_MEMBERS -> said.contains("etcdserver: re-configuration failed");
            case TOO_MANY_LEARNERS -> said.contains("too many learner members");
            case SUCCESSOR_NOT_READY -> said.contains("try again when its /pd/api/v2/ready");
            case LEARNER_BEHIND -> said.contains("in sync with leader");
            case SENT_TO_LEARNER -> said.contains("rpc not supported for learner");
            case REVISION_COMPACTED -> said.contains("has been compacted");
            case REVISION_UNAVAILABLE -> said.contains("mvcc: required revision");
            case NO_OPERATOR ->
                    said.contains("ErrOperatorNotFound") || said.equals("operator not found");
            case UNKNOWN_SETTING -> said.matches(".*config (item|prefix) .* not found.*");
            case TEMPORARY_SETTING -> said.contains("need to clean up TTL first");
            case UNDECODABLE -> UNDECODABLE.matcher(readable(said)).find();
            case WHOLE_NUMBER_EXPECTED -> said.matches(".*(type u?int|a whole number).*");
            case SCHEDULER_NOT_STARTED,
                    OTHER_MEMBER,
                    INVALID_RESPONSE,
                    NOT_IN_BUNDLE,
                    MISSING_FILE ->
                    false;
        };
    }

    /**
     * Returns the message without Go's jargon and without repeated parts. PD's error code moves to
     * the end, where it can still be searched for.
     */
    static String readable(String said) {
        Matcher code = CODE.matcher(said);
        String suffix = code.lookingAt() ? " (" + code.group(1) + ")" : "";
        String text = withoutRepetition(code.replaceAll(""));
        Matcher type = WRONG_TYPE.matcher(text);
        Matcher number = NOT_A_NUMBER.matcher(text);
        Matcher label = BAD_LABEL.matcher(text);
        if (type.matches()) {
            text =
                    type.group(2)
                            + " must be "
                            + goType(type.group(3))
                            + ", but got "
                            + type.group(1);
        } else if (number.matches()) {
            text = number.group(1) + " is not a number";
        } else if (label.matches()) {
            text =
                    "invalid label "
                            + (label.group(2) == null ? "value '" : "key '")
                            + label.group(1)
                            + "': expected letters, digits and - _ . / without blanks"
                            + (label.group(2) == null
                                    ? ""
                                    : ", starting and ending with a letter or digit");
        }
        return text + suffix;
    }

    /** Turns "A: A" into "A". PD repeats the cause of an error that it wraps. */
    private static String withoutRepetition(String text) {
        int half = (text.length() - 2) / 2;
        String first = text.substring(0, Math.max(0, half));
        return half > 0 && text.equals(first + ": " + first) ? first : text;
    }

    private static String goType(String type) {
        return switch (type.replaceAll("\\d+$", "")) {
            case "uint" -> "a whole number, 0 or more";
            case "int" -> "a whole number";
            case "float" -> "a number";
            case "bool" -> "true or false";
            case "string" -> "a string";
            default -> type.startsWith("[]") ? "a list" : "of type " + type;
        };
    }

    /** Returns the hint for a rejected request, or an empty string if the message says it all. */
    static String hint(int status, String said) {
        if (status >= 500 && INTERNAL.matcher(said).find()) {
            return "see the log of the PD member that returned the error";
        }
        if (said.equals("unknown scheduler")) {
            return "this server's version lacks the scheduler; it needs a newer one, or pd-node";
        }
        if (said.contains("ErrDiagnosticDisabled")) {
            return "'pdctl config set enable-diagnostic true' enables it";
        }
        if (said.contains("ErrStoresNotEnough")) {
            return "add a store first, or lower max-replicas";
        }
        if (said.contains("current store limit version")) {
            return "these limits apply only after 'pdctl config set store-limit-version v1'";
        }
        if (said.contains("placement rules feature is disabled")) {
            return "'pdctl config placement-rules enable' enables them";
        }
        boolean aboutExistence =
                status == 404
                        || status == 410
                        || means(said, Reason.MISSING_OBJECT)
                        || said.matches("(?i).*(not found|exist).*");
        return aboutExistence ? ListCommandHints.hint(said) : "";
    }

    /** Returns whether TiDB's status port says that a database or table does not exist. */
    static boolean isUnknownTidbObject(Response response) {
        String message = response.body();
        return response.status() == 400
                && (message.startsWith("[schema:1146]")
                        || message.startsWith("[schema:1049]")
                        || message.startsWith("All tables are not found"));
    }

    /** Returns whether a member says that it accepts only TLS from this host. */
    static boolean refusesPlaintext(String body) {
        return body.contains("accepts plaintext only from loopback");
    }
}
