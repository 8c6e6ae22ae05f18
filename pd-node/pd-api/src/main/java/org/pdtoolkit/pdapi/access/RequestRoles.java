package org.pdtoolkit.pdapi.access;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.pdapi.access.EndpointTable.Rule;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Finds the role that a request needs because of the keys, lease or member that it names, in
 * addition to the role of its endpoint. A general call must not do more for a role than the
 * endpoint that is made for the same action.
 *
 * <p>Reads only this member's state. Thread-safe and non-blocking.
 */
public final class RequestRoles {
    private static final List<Bytes> PD_PREFIXES =
            List.of(KeyPath.PD_ROOT, KeyPath.RESOURCE_GROUP_ROOT);

    /** The keys of all clusters: those in which a digit follows {@link KeyPath#PD_ROOT}. */
    private static final KeyRange CLUSTER_KEYS =
            new KeyRange(Bytes.utf8("/pd/0"), Bytes.utf8("/pd/:"));

    private static final Pattern CLUSTER_ROOT = Pattern.compile("/pd/[0-9]+/");

    private static final Requirement PD_KEYS =
            new Requirement(
                    Set.of(Role.ADMIN), " on PD's keys under /pd/ or resource_group/", true);
    private static final Requirement AUDIT_KEYS =
            new Requirement(Set.of(Role.OPERATOR), " on the keys of the audit log", false);
    private static final Requirement ALARMS =
            new Requirement(Set.of(Role.OPERATOR), " with a change of alarms", true);
    private static final Requirement OTHER_MEMBER =
            new Requirement(Set.of(Role.ADMIN), " on another member", true);

    private final Supplier<List<Member>> members;
    private final LongFunction<List<Bytes>> leaseKeys;

    /**
     * An additional role.
     *
     * @param detail the part of the request that needs the role, for the message
     * @param audited whether the request is audited when it is allowed
     */
    record Requirement(Set<Role> roles, String detail, boolean audited) {}

    /**
     * Creates the rules.
     *
     * @param leaseKeys returns the keys that are attached to a lease
     */
    public RequestRoles(Supplier<List<Member>> members, LongFunction<List<Bytes>> leaseKeys) {
        this.members = members;
        this.leaseKeys = leaseKeys;
    }

    /** Returns what a gRPC request needs. A malformed request needs the most. */
    Optional<Requirement> ofRpc(
            Rule rule, RpcMessages.Request<?> request, RolePolicy policy, String certificate) {
        Optional<Message> parsed = request.parsed();
        if (rule.namesKeys()) {
            if (parsed.map(this::writesPdKeys).orElse(rule.effect() != EndpointTable.Effect.READ)) {
                return Optional.of(PD_KEYS);
            }
            return parsed.map(RequestRoles::readsAuditLog).orElse(true)
                    ? Optional.of(AUDIT_KEYS)
                    : Optional.empty();
        }
        if (rule.ownMember()) {
            Optional<Long> id = parsed.map(RpcMessages::id);
            return ofMember(m -> id.isEmpty() || id.get() == m.id(), policy, certificate);
        }
        Optional<JoinRequest> join = request.join();
        if (join.isPresent()) {
            // A join removes or updates the learners that it takes for its own leftovers.
            return ofMember(join.get()::isLeftover, policy, certificate);
        }
        return request.mayChangeAlarms() ? Optional.of(ALARMS) : Optional.empty();
    }

    /** Returns what an HTTP request needs whose decoded path ends in a member's name or id. */
    Optional<Requirement> ofMemberPath(String path, RolePolicy policy, String certificate) {
        String target = path.substring(path.lastIndexOf('/') + 1);
        return ofMember(
                member ->
                        target.equals(member.name())
                                || target.matches("0*" + Long.toUnsignedString(member.id())),
                policy,
                certificate);
    }

    /**
     * Reserves the entry of a member for the member certificate of the same name. An entry without
     * such a certificate is open to all members: it has not started, or the certificates are shared
     * or named after hosts.
     */
    private Optional<Requirement> ofMember(
            Predicate<Member> target, RolePolicy policy, String certificate) {
        return members.get().stream()
                .filter(target)
                .map(Member::name)
                .filter(name -> !name.equals(certificate))
                .filter(name -> policy.rolesOf("", name).contains(Role.MEMBER))
                .findAny()
                .map(name -> OTHER_MEMBER);
    }

    private boolean writesPdKeys(Message request) {
        return RpcMessages.writtenKeys(request, leaseKeys)
                .anyMatch(keys ->
                        PD_PREFIXES.stream().anyMatch(pd -> overlap(keys, KeyRange.prefix(pd))));
    }

    private static boolean readsAuditLog(Message request) {
        return RpcMessages.readKeys(request).anyMatch(RequestRoles::mayHoldAuditLog);
    }

    /** Covers every cluster id, because a member that has just started does not know its own. */
    private static boolean mayHoldAuditLog(KeyRange keys) {
        Matcher root = CLUSTER_ROOT.matcher(keys.key().toUtf8());
        if (!root.lookingAt()) {
            return !keys.isSingle() && overlap(keys, CLUSTER_KEYS);
        }
        boolean leavesRoot =
                keys.isOpenEnded()
                        || keys.end().compareTo(Bytes.utf8(root.group()).prefixEnd()) > 0;
        return leavesRoot
                || overlap(keys, KeyRange.prefix(Bytes.utf8(root.group() + KeyPath.AUDIT_LOG)));
    }

    private static boolean overlap(KeyRange one, KeyRange other) {
        return one.contains(other.key()) || other.contains(one.key());
    }
}
