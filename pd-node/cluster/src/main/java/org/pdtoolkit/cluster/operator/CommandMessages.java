package org.pdtoolkit.cluster.operator;

import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.pdpb.BatchSwitchWitness;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.ChangePeerV2;
import org.pdtoolkit.wire.pdpb.ChangeSplit;
import org.pdtoolkit.wire.pdpb.Merge;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.SplitRegion;
import org.pdtoolkit.wire.pdpb.SwitchWitness;
import org.pdtoolkit.wire.pdpb.TransferLeader;

/** Converts operator commands to the region heartbeat responses that stores execute. */
public final class CommandMessages {
    private CommandMessages() {}

    /** Returns the response for the region's leader. The caller sets the header. */
    public static RegionHeartbeatResponse.Builder message(Command command) {
        Region region = command.region();
        RegionHeartbeatResponse.Builder message =
                RegionHeartbeatResponse.newBuilder()
                        .setRegionId(region.id())
                        .setRegionEpoch(RegionMessages.epoch(region.epoch()))
                        .setTargetPeer(RegionMessages.peer(region.leader()));
        Command.Action action = command.action();
        if (action instanceof Command.TransferLeader transfer) {
            message.setTransferLeader(transfer(transfer));
        } else if (action instanceof Command.ChangePeer change) {
            message.setChangePeer(change(change.change()));
        } else if (action instanceof Command.ChangePeers changes) {
            ChangePeerV2.Builder all = ChangePeerV2.newBuilder();
            changes.changes().forEach(change -> all.addChanges(change(change)));
            message.setChangePeerV2(all);
        } else if (action instanceof Command.Merge merge) {
            message.setMerge(Merge.newBuilder().setTarget(RegionMessages.region(merge.target())));
        } else if (action instanceof Command.Split split) {
            SplitRegion.Builder where =
                    SplitRegion.newBuilder().setPolicyValue(split.policy().ordinal());
            split.keys().forEach(key -> where.addKeys(RegionMessages.bytes(key)));
            message.setSplitRegion(where);
        } else if (action instanceof Command.DisableAutoSplit) {
            message.setChangeSplit(ChangeSplit.newBuilder().setAutoSplitEnabled(false));
        } else if (action instanceof Command.SwitchWitnesses witnesses) {
            BatchSwitchWitness.Builder all = BatchSwitchWitness.newBuilder();
            for (Peer peer : witnesses.peers()) {
                all.addSwitchWitnesses(
                        SwitchWitness.newBuilder()
                                .setPeerId(peer.id())
                                .setIsWitness(peer.witness()));
            }
            message.setSwitchWitnesses(all);
        }
        return message;
    }

    private static TransferLeader transfer(Command.TransferLeader transfer) {
        TransferLeader.Builder message =
                TransferLeader.newBuilder().setPeer(RegionMessages.peer(transfer.to()));
        transfer.any().forEach(peer -> message.addPeers(RegionMessages.peer(peer)));
        return message.build();
    }

    private static ChangePeer change(Command.PeerChange change) {
        return ChangePeer.newBuilder()
                .setPeer(RegionMessages.peer(change.peer()))
                .setChangeTypeValue(change.kind().ordinal())
                .build();
    }
}
