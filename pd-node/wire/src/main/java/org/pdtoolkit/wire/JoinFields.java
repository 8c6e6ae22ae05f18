package org.pdtoolkit.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;

/**
 * The fields that {@code --join} adds to etcd's MemberAddRequest. They are not in the schema, which
 * stays etcd's. A server that does not know them adds an ordinary learner.
 *
 * @param name the joining member's name
 * @param previousId the id from an earlier attempt, or 0
 */
public record JoinFields(String name, long previousId) {
    private static final int NAME = 1000;
    private static final int PREVIOUS_ID = 1001;

    /** Returns the fields of the request, or empty if the request is not a join. */
    public static Optional<JoinFields> of(MemberAddRequest request) {
        UnknownFieldSet fields = request.getUnknownFields();
        List<ByteString> names = fields.getField(NAME).getLengthDelimitedList();
        List<Long> ids = fields.getField(PREVIOUS_ID).getVarintList();
        if (!request.getIsLearner() || names.size() != 1 || names.get(0).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new JoinFields(names.get(0).toStringUtf8(), ids.isEmpty() ? 0 : ids.get(0)));
    }

    /** Returns the request that adds the joining member as a learner. */
    public MemberAddRequest request(List<String> peerUrls) {
        Field text = Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(name)).build();
        Field id = Field.newBuilder().addVarint(previousId).build();
        return MemberAddRequest.newBuilder()
                .addAllPeerURLs(peerUrls)
                .setIsLearner(true)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder()
                                .addField(NAME, text)
                                .addField(PREVIOUS_ID, id)
                                .build())
                .build();
    }
}
