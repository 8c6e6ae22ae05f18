package org.pdtoolkit.cluster.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.units.Secrets;
import org.pdtoolkit.wire.JsonTree;

/**
 * Hides the secrets in the parts of an {@link AuditRecord}. Each value is masked separately, so
 * that a caller cannot use one field or parameter to hide the others.
 */
final class AuditSecrets {
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.?)*+\"?";

    /**
     * Matches a token of JSON or of protobuf's text format: a field's name (group 1 or 2), a scalar
     * (group 3), or any other character. A parser would reject a truncated or malformed body.
     */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)(" + STRING + ")\\s*+:|(\\w++): |(" + STRING + "|[^\\s\"{}\\[\\],]++)|.");

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(?:u(\\p{XDigit}{4})|(.))|\"");
    private static final Pattern JSON_START = Pattern.compile("\\[?[{\"]");
    private static final Pattern SEGMENT = Pattern.compile("[^/]++");
    private static final Pattern PARAMETER = Pattern.compile("([^?&=]*+=)?([^&]*+)");
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final String HIDDEN_STRING = '"' + Secrets.HIDDEN + '"';

    /** An object or array of a body. */
    private static final class Scope {
        /** Null at the top level. */
        private final Scope parent;

        /** The name of this scope in its parent. */
        private final String name;

        /** The name of the field that is being read; empty in an array. */
        private String field = "";

        /** The value of the field {@code key}, which may follow the field {@code value}. */
        private String key;

        Scope(Scope parent) {
            this.parent = parent;
            name = parent == null ? "" : parent.field;
        }

        boolean isSecret(String child) {
            return Secrets.isSecretField(child, key) || (parent != null && parent.isSecret(name));
        }
    }

    /** A scalar of a body, by its position among the tokens. */
    private record Scalar(int index, Scope scope, String field) {}

    private AuditSecrets() {}

    /** Hides the secrets in the path and query of a URL. */
    static String hideInTarget(String target) {
        int query = target.contains("?") ? target.indexOf('?') : target.length();
        String path = Secrets.hideInUrls(target.substring(0, query));
        return replace(SEGMENT, path, segment -> hideInEncoded(segment.group()))
                + (query == target.length()
                        ? ""
                        : "?"
                                + replace(
                                        PARAMETER,
                                        target.substring(query + 1),
                                        AuditSecrets::hideInParameter));
    }

    private static String hideInParameter(MatchResult parameter) {
        String name = parameter.group(1) == null ? "" : parameter.group(1);
        return Secrets.isSecretName(decode(name.replace("=", "")))
                ? name + Secrets.HIDDEN
                : hideInEncoded(name) + hideInEncoded(parameter.group(2));
    }

    private static String hideInEncoded(String encoded) {
        String value = decode(encoded);
        String safe = Secrets.hideInValue(value);
        return safe.equals(value) ? encoded : URLEncoder.encode(safe, StandardCharsets.UTF_8);
    }

    /** Decodes percent escapes, and keeps those that are invalid or truncated. */
    private static String decode(String encoded) {
        return URLDecoder.decode(
                BAD_ESCAPE.matcher(encoded).replaceAll("%25"), StandardCharsets.UTF_8);
    }

    /** Hides the secrets in a response, which is JSON or a message that may quote a value. */
    static String hideInResult(String result) {
        String safe = hideInBody(result);
        return JSON_START.matcher(result).lookingAt() ? safe : Secrets.hideInValue(safe);
    }

    /** Hides the secrets in the beginning of a body, and keeps its layout. */
    static String hideInBody(String body) {
        List<String> tokens = new ArrayList<>();
        List<Scalar> scalars = new ArrayList<>();
        Scope scope = new Scope(null);
        for (Matcher token = TOKEN.matcher(body); token.find(); ) {
            String text = token.group();
            if (token.group(1) != null || token.group(2) != null) {
                scope.field = unquote(token.group(token.group(1) != null ? 1 : 2));
                text = Secrets.hideInUrls(text);
            } else if (token.group(3) != null) {
                scalars.add(new Scalar(tokens.size(), scope, scope.field));
                if (scope.field.equalsIgnoreCase("key")) {
                    scope.key = unquote(text);
                }
                scope.field = "";
            } else if (text.equals("{") || text.equals("[")) {
                scope = new Scope(scope);
            } else if ((text.equals("}") || text.equals("]")) && scope.parent != null) {
                scope = scope.parent;
                scope.field = "";
            }
            tokens.add(text);
        }
        for (Scalar scalar : scalars) {
            boolean secret = scalar.scope().isSecret(scalar.field());
            tokens.set(
                    scalar.index(),
                    secret ? HIDDEN_STRING : hideInScalar(tokens.get(scalar.index())));
        }
        return String.join("", tokens);
    }

    private static String hideInScalar(String token) {
        String value = unquote(token);
        String safe = Secrets.hideInValue(value);
        if (safe.equals(value)) {
            return token;
        }
        return token.startsWith("\"") ? JsonTree.encode(safe).toUtf8() : safe;
    }

    /** Removes quotes and resolves escapes. The escape of a control character becomes a letter. */
    private static String unquote(String token) {
        return replace(
                ESCAPE,
                token,
                escape ->
                        escape.group(1) != null
                                ? Character.toString(Integer.parseInt(escape.group(1), 16))
                                : Objects.requireNonNullElse(escape.group(2), ""));
    }

    /** Hides the secrets in a {@link JsonTree} value. */
    static Object hideInTree(Object value) {
        if (value instanceof Map<?, ?> fields) {
            Map<Object, Object> safe = new LinkedHashMap<>(fields);
            safe.replaceAll((name, inner) ->
                    inner != null && Secrets.isSecretField(name.toString(), fields.get("key"))
                            ? Secrets.HIDDEN
                            : hideInTree(inner));
            return safe;
        }
        if (value instanceof List<?> items) {
            return items.stream().map(AuditSecrets::hideInTree).toList();
        }
        return value instanceof String text ? Secrets.hideInValue(text) : value;
    }

    private static String replace(
            Pattern pattern, String text, Function<MatchResult, String> replacement) {
        return pattern.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(replacement.apply(found)));
    }
}
