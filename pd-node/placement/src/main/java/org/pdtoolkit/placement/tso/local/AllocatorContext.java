package org.pdtoolkit.placement.tso.local;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The dependencies shared by the TSO allocators of this member.
 *
 * @param memberId id of this member
 */
public record AllocatorContext(
        OwnerThreadKv kv,
        TimeSource time,
        KeyPath keys,
        long memberId,
        PlacementConfig config,
        EventSink events,
        Registrar registrar) {

    /**
     * Registers an allocator with the PD leader, local or remote. Completes on the "cluster"
     * thread.
     */
    public interface Registrar {
        CompletableFuture<Registration> register(String datacentre);
    }
}
