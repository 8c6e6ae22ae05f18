package org.pdtoolkit.ctl.command.doctor;

import java.util.List;
import org.pdtoolkit.api.GcApi.ServiceSafePoint;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.tidb.GcHolders;

/**
 * Finds the safe points that TiCDC set before a move or a restore. TiCDC's service id ends with
 * etcd's cluster id, which both change. At its next start TiCDC takes a new id, and the old one
 * stops GC until it expires.
 */
record TicdcChecks(ClusterView cluster, Commands commands, CheckReport report) {

    void run(List<ServiceSafePoint> services) {
        List<String> ids =
                services.stream()
                        .filter(service -> service.ttlSeconds(cluster.connection().now()) > 0)
                        .map(ServiceSafePoint::serviceId)
                        .filter(id -> !GcHolders.ticdcCluster(id).isEmpty())
                        .toList();
        if (ids.isEmpty()) {
            return;
        }
        long etcdId =
                new GrpcCall(cluster.client().connection())
                        .askAny(
                                "get etcd's cluster id",
                                "etcdserverpb.Cluster/MemberList",
                                new ProtoMessage())
                        .message(1)
                        .number(1);
        for (String id : ids) {
            String current =
                    "ticdc-" + GcHolders.ticdcCluster(id) + "-" + Long.toUnsignedString(etcdId);
            if (!ids.contains(current)) {
                report.warning(
                        GcChecks.CHECK,
                        "TiCDC's safe point "
                                + id
                                + " dates from before a move or restore, and will stop GC"
                                + " once TiCDC restarts",
                        "keep it for now, because it protects the changefeeds; restart all TiCDC"
                                + " servers, and doctor then prints the command that removes it");
            } else if (!id.equals(current)) {
                report.warning(
                        GcChecks.CHECK,
                        "TiCDC has abandoned the safe point "
                                + id
                                + " after a move or restore, which stops GC until it expires",
                        "delete it; TiCDC now uses " + current,
                        commands.pdctl("service-gc-safepoint delete", id));
            }
        }
    }
}
