package org.pdtoolkit.cluster.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.wire.JsonTree;

/**
 * An audited HTTP request and its outcome.
 *
 * @param status the HTTP status; 0 if the request is recorded before it runs
 * @param result the beginning of the response body
 * @param note the reason why the list of changed fields is incomplete; empty if it is complete
 */
public record AuditRecord(
        Request request, long status, String result, List<FieldChange> changes, String note) {
    /**
     * The audited HTTP request and its caller.
     *
     * @param member the PD member that served the request
     * @param certificate the name in the caller's TLS certificate
     * @param via the address and certificate name of the member that forwarded the request; empty
     *     if it was not forwarded
     * @param target the path and query of the request URL
     * @param body the beginning of the request body
     */
    public record Request(
            String time,
            String member,
            String user,
            String program,
            String certificate,
            String address,
            String via,
            String method,
            String target,
            String body) {}

    /**
     * A field that the audited request changed. The old and new values are {@link JsonTree} values,
     * or null if the field is absent.
     */
    public record FieldChange(String field, Object before, Object after) {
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
        json.put("certificate", request.certificate());
        json.put("address", request.address());
        json.put("via", request.via());
        json.put("method", request.method());
        json.put("target", request.target());
        json.put("body", request.body());
        json.put("status", status);
        json.put("result", result);
        json.put("changes", changes.stream().map(FieldChange::toJson).toList());
        json.put("note", note);
        return json;
    }
}
