package org.pdtoolkit.tests.structure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.pdapi.grpc.metastorage.GlobalConfigCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.election.OwnerThreadKv;

/**
 * Checks that all of PD's storage keys are defined in one class, and that only the permitted
 * classes write to the replicated store.
 */
@Tag("slow")
class StoredStateTest {
    private static final List<String> MODULES =
            List.of("placement", "cluster", "pd-api", "server", "tools");

    private static final Pattern KEY_LITERAL =
            Pattern.compile(
                    String.join(
                            "|",
                            // Matches a relative storage key with a slash, but not a media type or
                            // a route.
                            "\"(?!application/|text/|api/)[a-z][a-z_-]*/[^\" ]*\"",
                            // Matches an absolute storage key, such as /pd/cluster_id.
                            "\"/(pd/(\"|cluster_id|\\\\\\\\d|%)|tidb/|global/|keyspaces/tidb)",
                            // Matches the storage keys that have no slash but cannot be ordinary
                            // words.
                            "\"(config_seeded|config_ttl|service_middleware|alloc_id)\"",
                            // Matches any string literal that is passed to a method as a storage
                            // key.
                            "(\\.key|keys\\.(of|apply)|records(\\(\\))?\\.(get|under)"
                                    + "|([wW]rites(\\(\\))?)\\s*\\.(put|delete))\\(\\s*\"[^\"]"));

    private static final Set<String> WRITE_METHODS =
            Set.of("put", "delete", "txn", "leaseGrant", "leaseRevoke");

    @Test
    void keyLiteralsAppearOnlyInKeyPath() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.endsWith("KeyPath.java")) {
                        KEY_LITERAL
                                .matcher(Files.readString(file))
                                .results()
                                .forEach(hit -> found.add(file.getFileName() + " " + hit.group()));
                    }
                }
            }
        }
        // The one exception is the id prefix of region label rules, which is not a key.
        assertEquals(Set.of("KeyspaceBounds.java \"keyspaces/\""), found, "add keys to KeyPath");
    }

    @Test
    void theKeyPatternTellsKeysFromRoutes() {
        for (String key : List.of("\"raft/s/\"", "\"/pd/\"", "\"/tidb/x\"", "kv.key(\"config\")")) {
            assertTrue(KEY_LITERAL.matcher(key).find(), key);
        }
        for (String other : List.of("\"/pd/api/v1\"", "\"application/json\"", "\"config\"")) {
            assertFalse(KEY_LITERAL.matcher(other).find(), other);
        }
    }

    @Test
    void onlyTheListedClassesWriteToTheStore() {
        Set<String> writers = new TreeSet<>();
        for (JavaClass type :
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages(
                                "org.pdtoolkit.placement",
                                "org.pdtoolkit.cluster",
                                "org.pdtoolkit.pdapi",
                                "org.pdtoolkit.server")) {
            // Skip wrappers of ReplicatedKv, which only forward writes.
            if (!type.isAssignableTo(ReplicatedKv.class)
                    && type.getAccessesFromSelf().stream().anyMatch(StoredStateTest::isWrite)) {
                writers.add(type.getName().replaceAll(".*\\.|\\$.*", ""));
            }
        }
        assertEquals(
                Set.of(
                        LeaderWriter.class.getSimpleName(),
                        // Writes election keys, leases, the cluster id and each member's own keys.
                        OwnerThreadKv.class.getSimpleName(),
                        // Runs after a restore or force-new-cluster, before any election.
                        "RecoveryStep",
                        // Any member may append to the audit log.
                        AuditStore.class.getSimpleName(),
                        // These services write client data, which etcd authentication protects.
                        MetaStorageService.class.getSimpleName(),
                        GlobalConfigCalls.class.getSimpleName()),
                writers,
                "write PD's state through PdKv, PdScheduling or LeaderWriter");
    }

    private static boolean isWrite(JavaAccess<?> access) {
        return WRITE_METHODS.contains(access.getName())
                && access.getTargetOwner().isAssignableTo(ReplicatedKv.class);
    }
}
