package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;

/**
 * What one running member, or the data directory of a stopped member, reports.
 *
 * @param source the client URL at which the member responded, or the file of an inspection
 * @param status has the role {@link Role#UNREACHABLE} for a data directory
 * @param linearizable whether a linearizable read on this member has succeeded
 * @param members the member's own copy of the member list; empty if it is unknown
 * @param probe the result of the ping; may be {@code null}
 * @param failure why the role is unknown; otherwise {@code null}
 */
public record MemberReport(
        String source,
        MemberIdentity identity,
        Status status,
        boolean linearizable,
        List<Listed> members,
        Probe probe,
        CtlException failure) {

    /**
     * An entry of a member list.
     *
     * @param name empty if the member was added and has never started
     * @param clientUrls empty until the member has started in a cluster with a quorum
     */
    public record Listed(
            String id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean learner) {
        /** Parses a member of etcd's gRPC API. */
        public static Listed of(ProtoMessage member) {
            return new Listed(
                    Long.toUnsignedString(member.number(1)),
                    member.text(2),
                    member.texts(3),
                    member.texts(4),
                    member.number(5) != 0);
        }

        public boolean started() {
            return !name.isEmpty();
        }

        public String label() {
            return started() ? name : "the unstarted member at " + String.join(",", peerUrls);
        }

        /** Returns the client URLs that pdctl can dial, in the form of {@link Endpoint#base}. */
        public List<String> addresses() {
            return endpoints(clientUrls).stream().map(Endpoint::base).toList();
        }
    }

    /** Returns the URLs that are valid addresses. */
    public static List<Endpoint> endpoints(List<String> urls) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String url : urls) {
            try {
                endpoints.addAll(Endpoint.parseList(url));
            } catch (CtlException e) {
                // Skip a URL that pdctl cannot dial, such as a Unix socket.
            }
        }
        return endpoints;
    }

    public boolean running() {
        return status.role() != Role.UNREACHABLE;
    }

    /** Returns whether this is the report of the listed member: by id, or else by address. */
    public boolean isOf(Listed member) {
        return identity.memberId().isEmpty()
                ? member.addresses().contains(source)
                : identity.memberId().equals(member.id());
    }

    /**
     * Returns whether the member started without data and has never been part of a quorum, as after
     * the loss of its disk.
     */
    public boolean blank() {
        MemberIdentity.History history = identity.history();
        // A joining member may know the leader before it has received any data.
        boolean led =
                status.namesLeader() && (status.appliedIndex() > 0 || history.origin().isEmpty());
        if (!history.id().isEmpty() || history.isRecovery() || led) {
            return false;
        }
        return history.origin().equals("bootstrap")
                || history.origin().isEmpty()
                        && !members.isEmpty()
                        && members.stream().allMatch(member -> member.clientUrls().isEmpty());
    }

    MemberReport withIdentity(MemberIdentity other) {
        return new MemberReport(source, other, status, linearizable, members, probe, failure);
    }

    MemberReport afterLinearizableRead() {
        return new MemberReport(source, identity, status, true, members, probe, failure);
    }
}
