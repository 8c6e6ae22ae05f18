package org.pdtoolkit.ctl.command.debug;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.units.Secrets;

/**
 * Sanitizes log lines. pd-node logs requests only in audit records. pd-server logs whole requests,
 * configurations and etcd values in many places, so only numbers and known fields are kept.
 */
record LogFilter(Sanitizer sanitizer) {
    private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"";
    private static final Pattern AUDIT = Pattern.compile("(?=\"audit: )" + QUOTED);

    /** The source position and the message of a line of pd-server. */
    private static final Pattern GO_HEAD =
            Pattern.compile("\\[[^\\]]*+] \\[(" + QUOTED + "|[^\\]]*+)]");

    private static final Pattern GO_FIELD =
            Pattern.compile(" \\[(" + QUOTED + "|[^\\]=]*+)=(" + QUOTED + "|[^\\]]*+)]");
    private static final Pattern GO_KNOWN_FIELD =
            Pattern.compile(
                    "(.*[-_])?(error|err|reason|cause|operator|step|detail|info|stack|id|name|type"
                            + "|kind|state|status|role|version|urls?|addr|address|endpoints?|path"
                            + "|dir|region|meta|store|peer|leader|member|scheduler|epoch|from|to"
                            + "|time|hash|source|method)");
    private static final Pattern GO_PAYLOAD_FIELD =
            Pattern.compile("(.*[-_])?(key|value|data|service-info|request-info)");
    private static final Pattern GO_QUANTITY =
            Pattern.compile("true|false|-?(?:[\\d.]{1,20}+(?:[nµmu]?s|m|h)?){1,3}");

    /** Sanitizes a line that consists of the time, the level and the message. */
    String line(String line) {
        String[] parts = line.split(" ", 3);
        return SafeText.oneLine(parts[0] + " " + parts[1] + " " + message(parts[2]));
    }

    private String message(String message) {
        if (message.startsWith("[")) {
            return ofPdServer(message);
        }
        int audit = message.indexOf("\"audit: ");
        if (audit >= 0) {
            return sanitizer.text(message.substring(0, audit)) + audit(message.substring(audit));
        }
        boolean unknownJson = message.startsWith("{") && !message.startsWith("{\"logger\"");
        return unknownJson ? Secrets.HIDDEN : sanitizer.text(message);
    }

    private String audit(String quoted) {
        Matcher whole = AUDIT.matcher(quoted);
        String text = "audit: " + Secrets.HIDDEN;
        try {
            if (whole.lookingAt()) {
                String record = Json.parse(whole.group()).toString().substring("audit: ".length());
                text =
                        "audit: "
                                + (record.startsWith("cannot write")
                                        ? record.replaceFirst("(?s)request=.*", "request=***")
                                        : Json.compact(
                                                new AuditFilter(sanitizer)
                                                        .record(Json.parse(record))));
            }
        } catch (CtlException truncated) {
            // The record stays hidden.
        }
        return Json.compact(text);
    }

    private String ofPdServer(String message) {
        Matcher head = GO_HEAD.matcher(message);
        if (!head.lookingAt()) {
            return Secrets.HIDDEN;
        }
        StringBuilder safe = new StringBuilder(sanitizer.text(head.group()));
        boolean settings = head.group(1).endsWith("config is updated\"");
        Matcher field = GO_FIELD.matcher(message);
        int position = head.end();
        while (field.region(position, message.length()).lookingAt()) {
            safe.append(" [").append(field.group(1)).append('=');
            safe.append(goValue(field.group(1), field.group(2), settings)).append(']');
            position = field.end();
        }
        return safe + (position < message.length() ? " " + Secrets.HIDDEN : "");
    }

    private String goValue(String name, String value, boolean settings) {
        if (sanitizer.isKeyField(name)) {
            return sanitizer.value(List.of(name), value.replaceAll("^\"|\"$", ""));
        }
        boolean known =
                GO_KNOWN_FIELD.matcher(name).matches()
                        || GO_QUANTITY.matcher(value).matches()
                        || settings && (name.equals("old") || name.equals("new"));
        return known && !GO_PAYLOAD_FIELD.matcher(name).matches() && !Secrets.isSecretName(name)
                ? sanitizer.text(value)
                : Secrets.HIDDEN;
    }
}
