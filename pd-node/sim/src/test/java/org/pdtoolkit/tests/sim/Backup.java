package org.pdtoolkit.tests.sim;

import java.io.ByteArrayOutputStream;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Maintenance;

/**
 * What {@code pdctl snapshot save} receives from a member, without the digest.
 *
 * @param barriers the GC barriers that the snapshot is known to hold
 */
record Backup(Bytes snapshot, Map<GcInvariants.Key, GcInvariants.Promise> barriers) {
    static Backup of(Node node, ServerInvariants invariants) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Maintenance.Image image = node.runtime().maintenance().image()) {
            image.writeTo(bytes::write);
        }
        boolean latest = node.runtime().machine().revision() == invariants.state().revision();
        return new Backup(
                Bytes.wrap(bytes.toByteArray()), latest ? invariants.gc.promises() : Map.of());
    }

    boolean hasSameData(Backup other) {
        return other != null && snapshot.equals(other.snapshot);
    }
}
