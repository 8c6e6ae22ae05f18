package org.pdtoolkit.cluster.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.units.Secrets;
import org.pdtoolkit.wire.JsonTree;

/**
 * An audited request and its outcome. The constructors hide passwords, so that neither the log nor
 * the store has one.
 *
 * @param status the HTTP status, or a gRPC status's equivalent; 0 if the request is recorded before
 *     it runs
 * @param result the beginning of the response body
 * @param note why this record is incomplete, or the number of denials that were skipped before it
 * @param tidb see {@link TidbCallers#find}
 */
public record AuditRecord(
        Request request,
        long status,
        String result,
        List<FieldChange> changes,
        String note,
        ChangeSummary summary,
        String tidb) {
    public AuditRecord {
        result = AuditSecrets.hideInResult(result);
    }

    /** Creates a record without a summary or a TiDB server. */
    public AuditRecord(
            Request request, long status, String result, List<FieldChange> changes, String note) {
        this(request, status, result, changes, note, ChangeSummary.NONE, "");
    }

    /** Returns a copy that names the caller's TiDB servers. */
    public AuditRecord withTidb(String servers) {
        return new AuditRecord(request, status, result, changes, note, summary, servers);
    }

    /**
     * The audited request and its caller.
     *
     * @param member the PD member that served the request
     * @param user the name that the caller claims; not verified
     * @param etcdUser the etcd user whose password or token was verified
     * @param roles the caller's roles, separated by commas
     * @param certificate the name in the caller's TLS certificate
     * @param via the address and certificate name of the member or proxy that forwarded the
     *     request; empty if it was not forwarded
     * @param target the path and query of the request URL
     * @param body the beginning of the request body
     */
    public record Request(
            String time,
            String member,
            String user,
            String program,
            String etcdUser,
            String roles,
            String certificate,
            String address,
            String via,
            String method,
            String target,
            String body) {
        public Request {
            target = AuditSecrets.hideInTarget(target);
            body = AuditSecrets.hideInBody(body);
        }
    }

    /**
     * A field that the audited request changed. The old and new values are {@link JsonTree} values,
     * or null if the field is absent. The caller hides the values of a field that is itself a
     * secret, because {@code field} does not tell names from the ids of array elements.
     */
    public record FieldChange(String field, Object before, Object after) {
        public FieldChange {
            before = AuditSecrets.hideInTree(before);
            after = AuditSecrets.hideInTree(after);
        }

        /** Returns the stored form, as a {@link JsonTree} value. */
        public Map<String, Object> toJson() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("field", field);
            json.put("before", before);
            json.put("after", after);
            return json;
        }
    }

    /**
     * Returns the stored form of this record, without the bookkeeping fields (such as the previous
     * record's hash) that {@link AuditStore} adds.
     */
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("time", request.time());
        json.put("member", request.member());
        json.put("user", request.user());
        json.put("program", request.program());
        if (!request.etcdUser().isEmpty()) {
            json.put("etcd_user", request.etcdUser());
        }
        if (!request.roles().isEmpty()) {
            json.put("roles", request.roles());
        }
        json.put("certificate", request.certificate());
        json.put("address", request.address());
        if (!tidb.isEmpty()) {
            json.put("tidb", tidb);
        }
        json.put("via", request.via());
        json.put("method", request.method());
        json.put("target", request.target());
        json.put("body", request.body());
        json.put("status", status);
        json.put("result", result);
        json.put("changes", changes.stream().map(FieldChange::toJson).toList());
        if (!summary.text().isEmpty()) {
            json.put("summary", Secrets.hideInUrls(summary.text()));
            json.put("ranges", summary.ranges().stream().map(AuditRecord::toJson).toList());
        }
        json.put("note", note);
        return json;
    }

    private static Map<String, Object> toJson(KeySpan span) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("start_key", span.start().toHex().toUpperCase(Locale.ROOT));
        json.put("end_key", span.end().toHex().toUpperCase(Locale.ROOT));
        return json;
    }
}
