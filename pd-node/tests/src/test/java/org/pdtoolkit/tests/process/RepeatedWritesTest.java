package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;

/**
 * Sends each write of TiDB, TiKV and BR twice, as a client does that has lost the first response.
 * The second must get the same response, and store no further key. Rows run in order.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepeatedWritesTest {
    private static final List<ServiceDescriptor> SERVICES =
            List.of(
                    PDGrpc.getServiceDescriptor(),
                    ResourceManagerGrpc.getServiceDescriptor(),
                    KeyspaceGrpc.getServiceDescriptor());

    private static final String GROUP =
            "group { name: 'g' mode: RUMode r_u_settings { r_u { settings { fill_rate: 5 } } } }";
    private static final String REGION = "{ id: 2 peers { id: 3 store_id: 1 } }";
    private static final String RULE =
            "'group_id':'g','id':'r','role':'learner','count':1,'start_key':'','end_key':''";
    private static final String LABEL =
            "{'id':'l','labels':[{'key':'k','value':'v'}],'rule_type':'key-range',"
                    + "'data':[{'start_key':'61','end_key':'62'}]}";

    /** Matches the keys that the leader writes in the background. */
    private static final Pattern BACKGROUND =
            Pattern.compile(
                    "/(audit|elections|events|member|store_down|scheduler_config|record_writer)/"
                            + "|/min_resolved_ts$");

    /** Matches the remaining seconds of the lowest service safe point, which count down. */
    private static final Pattern TTL = Pattern.compile("(?im)(?<=^ttl: )\\d+$");

    @AutoClose private ProcessCluster cluster;
    private PlainClient client;

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).hosted());
        cluster.start();
        client = new PlainClient(cluster);
        client.bootstrap();
        call("PutStore", "store { id: 1 address: 'mock://1' version: '8.5.0' }");
        send("POST", "config", "{'keyspace.wait-region-split':false}");
        client.send("pd1", "POST", "/pd/api/v2/keyspaces", "{\"name\":\"shop\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "PutStore | store { id: 4 address: 'mock://4' version: '8.5.0' }",
                "StoreHeartbeat | stats { store_id: 4 capacity: 100 available: 50 }",
                "ReportBatchSplit | regions { id: 9 end_key: 'm' } regions { id: 2"
                        + " start_key: 'm' }",
                "UpdateServiceGCSafePoint | service_id: 'br' TTL: 9223372036854775807"
                        + " safe_point: 50",
                "UpdateServiceGCSafePoint | service_id: 'gc_worker' TTL:"
                        + " 9223372036854775807 safe_point: 60",
                "UpdateGCSafePoint | safe_point: 50",
                "UpdateServiceGCSafePoint | service_id: 'br' TTL: 0",
                "UpdateServiceSafePointV2 | keyspace_id: 1 service_id: 'br' ttl:"
                        + " 9223372036854775807 safe_point: 70",
                "UpdateGCSafePointV2 | keyspace_id: 1 safe_point: 70",
                "UpdateServiceSafePointV2 | keyspace_id: 1 service_id: 'br' ttl: 0",
                "StoreGlobalConfig | changes { name: 'source_id' value: '1' }",
                "StoreGlobalConfig | changes { name: 'source_id' kind: DELETE }",
                "AddResourceGroup | " + GROUP,
                "ModifyResourceGroup | " + GROUP,
                "DeleteResourceGroup | resource_group_name: 'g'",
                "UpdateKeyspaceState | id: 1 state: DISABLED",
                "ReportMinResolvedTS | store_id: 4 min_resolved_ts: 40"
            })
    void aCallCanBeRepeated(String method, String request) {
        assertFalse(assertRepeatable(() -> call(method, request)).contains("error"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "POST   | config/rule | {" + RULE + "}",
                "DELETE | config/rule/g/r |",
                "POST   | config/rules/batch | [{'action':'add'," + RULE + "}]",
                "POST   | config/rules/batch | [{'action':'del','group_id':'g','id':'r'}]",
                "POST   | config/rule_group | {'id':'g','index':120}",
                "DELETE | config/rule_group/g |",
                "POST   | config/placement-rule?partial=true | [{'group_id':'g','rules':[{"
                        + RULE
                        + "}]}]",
                "POST   | config/placement-rule?partial=true | [{'group_id':'g'}]",
                "POST   | config/region-label/rule | " + LABEL,
                "PATCH  | config/region-label/rules | {'sets':[" + LABEL + "]}",
                "PATCH  | config/region-label/rules | {'deletes':['l']}",
                "POST   | config/schedule | {'merge-schedule-limit':0}",
                "POST   | config?ttlSecond=300 | {'schedule.max-merge-region-keys':0}",
                "POST   | config?ttlSecond=0 | {'schedule.max-merge-region-keys':0}",
                "POST   | schedulers/balance-leader-scheduler | {'delay':300}",
                "POST   | schedulers/balance-leader-scheduler | {'delay':0}",
                "POST   | store/1/label | {'exclusive':'restore'}",
                "POST   | regions/accelerate-schedule | {'start_key':'61','end_key':'62'}",
                "POST   | regions/accelerate-schedule/batch | [{'start_key':'61','end_key':'62'}]",
                "POST   | admin/reset-ts | {'tso':'1','force-use-larger':true}",
                "POST   | admin/cluster/markers/snapshot-recovering |",
                "POST   | admin/base-alloc-id | {'id':'100000'}",
                "DELETE | admin/cluster/markers/snapshot-recovering |"
            })
    void aRequestCanBeRepeated(String method, String path, String body) {
        String response = assertRepeatable(() -> send(method, path, body == null ? "" : body));
        assertTrue(response.startsWith("200 "), response);
    }

    /** TiKV expects this error, and then checks that the first region is its own. */
    @Test
    void aRepeatedBootstrapKeepsTheFirstRegion() {
        String again = call("Bootstrap", "store { id: 1 address: 'mock://1' } region " + REGION);

        assertTrue(again.contains("ALREADY_BOOTSTRAPPED"), again);
        assertTrue(call("GetRegion", "").contains("id: 2\n"));
    }

    /** The ids of the lost response stay unused. */
    @Test
    void aRepeatedAllocationReturnsOtherIds() {
        for (Supplier<String> allocation :
                List.<Supplier<String>>of(
                        () -> call("AllocID", ""),
                        () -> call("AskBatchSplit", "split_count: 1 region " + REGION))) {
            String first = allocation.get();
            assertFalse(first.contains("error"), first);
            assertNotEquals(first, allocation.get());
        }
    }

    private String assertRepeatable(Supplier<String> write) {
        long begin = System.nanoTime();
        String first = write.get();
        List<String> keys = storedKeys();
        String second = write.get();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);

        assertEquals(TTL.matcher(first).replaceAll("N"), TTL.matcher(second).replaceAll("N"));
        long countedDown = ttl(first) - ttl(second);
        // The server reads the time from a timestamp, which lags a little, in whole seconds.
        assertTrue(countedDown >= 0 && countedDown <= seconds + 2, first + second);
        assertEquals(keys, storedKeys());
        return first;
    }

    private static long ttl(String response) {
        Matcher ttl = TTL.matcher(response);
        return ttl.find() ? Long.parseLong(ttl.group()) : 0;
    }

    private List<String> storedKeys() {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        RangeRequest all =
                RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setKeysOnly(true).build();
        return KVGrpc.newBlockingStub(channel()).range(all).getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .filter(key -> !BACKGROUND.matcher(key).find())
                .toList();
    }

    private String send(String method, String path, String body) {
        return client.send("pd1", method, "/pd/api/v1/" + path, body.replace('\'', '"'));
    }

    private Channel channel() {
        return cluster.endpoints().channel(cluster.clientUrl("pd1"));
    }

    /** Sends a request in protobuf's text format, and returns the response in it. */
    private String call(String name, String fields) {
        return call(
                SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .filter(method -> name.equals(method.getBareMethodName()))
                        .findFirst()
                        .orElseThrow(),
                fields);
    }

    private <Q, A> String call(MethodDescriptor<Q, A> method, String fields) {
        MethodDescriptor.PrototypeMarshaller<Q> marshaller =
                (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Message.Builder request = ((Message) marshaller.getMessagePrototype()).toBuilder();
        String header =
                request.getDescriptorForType().findFieldByName("header") == null
                        ? ""
                        : "header { cluster_id: "
                                + Long.toUnsignedString(cluster.endpoints().clusterId())
                                + " } ";
        try {
            TextFormat.merge(header + fields, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
        Q typed = marshaller.getMessageClass().cast(request.build());
        return ClientCalls.blockingUnaryCall(channel(), method, CallOptions.DEFAULT, typed)
                .toString();
    }
}
