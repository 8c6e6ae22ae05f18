package org.pdtoolkit.cluster.access;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.units.Secrets;
import org.pdtoolkit.wire.JsonTree;

/**
 * An audited request and its outcome. The constructors hide passwords, so that neither the log nor
 * the store has one.
 *
 * @param status the HTTP status, or a gRPC status's equivalent; 0 if the request is recorded before
 *     it runs
 * @param result the beginning of the response body
 * @param subject the path of the resource that {@code changes} are about, or an empty string
 * @param note why this record is incomplete, or the number of denials that were skipped before it
 * @param tidb see {@link TidbCallers#find}
 */
public record AuditRecord(
        Request request,
        long status,
        String result,
        String subject,
        List<FieldChange> changes,
        String note,
        ChangeSummary summary,
        String tidb) {
    public AuditRecord {
        result = AuditSecrets.hideInResult(result);
        subject = AuditSecrets.hideInTarget(subject);
    }

    /** Creates a record without a subject, a summary or a TiDB server. */
    public AuditRecord(
            Request request, long status, String result, List<FieldChange> changes, String note) {
        this(request, status, result, "", changes, note, ChangeSummary.NONE, "");
    }

    /** Returns a copy that names the caller's TiDB servers. */
    public AuditRecord withTidb(String servers) {
        return servers.equals(tidb)
                ? this
                : new AuditRecord(
                        request, status, result, subject, changes, note, summary, servers);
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
            return RecordField.valuesOf(toApi());
        }

        private AuditApi.Change toApi() {
            return new AuditApi.Change(field, before, after);
        }
    }

    /** Returns the form of this record in the log, which lacks the fields of the hash chain. */
    public Map<String, Object> toJson() {
        return toJson(null, null);
    }

    /** Returns the stored form of this record, as a {@link JsonTree} value. */
    Map<String, Object> toJson(Long missed, String previousHash) {
        List<RuleApi.Range> ranges =
                summary.ranges().stream()
                        .map(span -> new RuleApi.Range(hex(span.start()), hex(span.end())))
                        .toList();
        return RecordField.valuesOf(
                new AuditApi.Entry(
                        0,
                        request.time(),
                        request.member(),
                        request.user(),
                        request.program(),
                        request.etcdUser(),
                        request.roles(),
                        request.certificate(),
                        request.address(),
                        tidb,
                        request.via(),
                        request.method(),
                        request.target(),
                        request.body(),
                        status,
                        result,
                        subject,
                        changes.stream().map(FieldChange::toApi).toList(),
                        Secrets.hideInUrls(summary.text()),
                        summary.text().isEmpty() ? null : ranges,
                        note,
                        missed,
                        previousHash,
                        false));
    }

    private static String hex(Bytes key) {
        return key.toHex().toUpperCase(Locale.ROOT);
    }
}
