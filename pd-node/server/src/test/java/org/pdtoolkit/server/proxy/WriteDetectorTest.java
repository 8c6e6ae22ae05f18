package org.pdtoolkit.server.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.access.EndpointTable.Effect;
import org.pdtoolkit.wire.etcdserverpb.AlarmRequest;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

class WriteDetectorTest {
    private static final String TXN = "etcdserverpb.KV/Txn";
    private static final String ALARM = "etcdserverpb.Maintenance/Alarm";

    @Test
    void anUnknownCallCountsAsAWrite() {
        assertEquals(Effect.WRITE, EndpointTable.ofRpc("etcdserverpb.KV/Erase").effect());
        assertTrue(WriteDetector.writes("etcdserverpb.KV/Erase", new byte[0]));
    }

    @Test
    void everyCallWhoseEffectVariesIsParsed() {
        for (String endpoint : EndpointTable.endpoints()) {
            assertEquals(
                    EndpointTable.ofRpc(endpoint).effect() == Effect.VARIES,
                    WriteDetector.parsedSchema(endpoint) != null,
                    endpoint);
        }
    }

    private static RequestOp range() {
        return RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance()).build();
    }

    private static RequestOp nested(RequestOp operation) {
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addFailure(operation))
                .build();
    }

    @Test
    void aTransactionIsAWriteIfAnyOperationInItIs() {
        RequestOp put =
                RequestOp.newBuilder().setRequestPut(PutRequest.getDefaultInstance()).build();
        RequestOp delete =
                RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.getDefaultInstance())
                        .build();
        assertFalse(writes(TxnRequest.newBuilder().build()));
        assertFalse(
                writes(TxnRequest.newBuilder().addSuccess(range()).addFailure(range()).build()));
        assertFalse(writes(TxnRequest.newBuilder().addSuccess(nested(range())).build()));
        assertTrue(writes(TxnRequest.newBuilder().addSuccess(range()).addSuccess(put).build()));
        assertTrue(writes(TxnRequest.newBuilder().addFailure(delete).build()));
        assertTrue(writes(TxnRequest.newBuilder().addSuccess(nested(nested(delete))).build()));
        assertTrue(WriteDetector.writes(TXN, new byte[] {1}), "what cannot be read");
    }

    private static boolean writes(TxnRequest txn) {
        return WriteDetector.writes(TXN, txn.toByteArray());
    }

    @Test
    void alarmsMayOnlyBeListed() {
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder();
        assertFalse(WriteDetector.writes(ALARM, alarm.build().toByteArray()));
        alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE);
        assertTrue(WriteDetector.writes(ALARM, alarm.build().toByteArray()));
    }
}
