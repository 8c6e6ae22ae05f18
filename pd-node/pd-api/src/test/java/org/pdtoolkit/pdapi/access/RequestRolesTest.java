package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.kv.group.JoinIds;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.wire.JoinFields;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;

class RequestRolesTest {
    private static final long LEARNER_ID = JoinIds.of(5L << 32);
    private static final RolePolicy POLICY =
            new RolePolicy(Map.of("member", List.of("cert:pd4", "cert:pd5")));

    private static final MethodDescriptor.Marshaller<InputStream> UNPARSED =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(InputStream value) {
                    return value;
                }

                @Override
                public InputStream parse(InputStream stream) {
                    return stream;
                }
            };

    /** The learner of a failed join is at {@code http://h4:2380}. */
    @ParameterizedTest
    @CsvSource({
        "pd4, pd5, pd4, http://h5:2380, false, true",
        "pd4, pd5, pd5, HTTP://h4:2380, false, true",
        "pd4, pd5, pd5, http://h5:2380, true,  true",
        "pd4, pd5, pd5, http://h5:2380, false, false",
        "pd4, pd4, pd4, http://h4:2380, true,  false",
        "'',  pd5, pd5, http://h4:2380, false, false"
    })
    void aJoinReplacesOnlyALearnerThatTheCertificateMayRemove(
            String learner,
            String certificate,
            String name,
            String url,
            boolean resumes,
            boolean needsAdmin) {
        Member leftover =
                new Member(LEARNER_ID, learner, List.of("http://h4:2380"), List.of(), true);
        RequestRoles roles = new RequestRoles(() -> List.of(leftover), lease -> List.of());
        MemberAddRequest add = new JoinFields(name, resumes ? LEARNER_ID : 0).request(List.of(url));
        // etcd's services receive their requests unparsed.
        MethodDescriptor<InputStream, InputStream> method =
                ClusterGrpc.getMemberAddMethod().toBuilder(UNPARSED, UNPARSED).build();
        RpcMessages.Request<InputStream> request =
                RpcMessages.read(method, add.toByteString().newInput());

        assertEquals(
                needsAdmin ? Set.of(Role.ADMIN) : Set.of(),
                roles.ofRpc(EndpointTable.ofRpc(request.method()), request, POLICY, certificate)
                        .map(RequestRoles.Requirement::roles)
                        .orElse(Set.of()));
    }
}
