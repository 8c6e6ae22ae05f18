package org.pdtoolkit.tests.structure;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.INTERFACES;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.etcd.jetcd.KV;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Who may import whom, and what the pure modules may not touch. The class path forbids most of it
 * already; these rules cover what no pom can: parts of the JDK, and packages of one module.
 */
class ArchitectureTest {
    private static final Pattern GENERATED = Pattern.compile(".*/org/pdtoolkit/wire/\\w+/.*");

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    // Generated from the protocols, and larger than all the rest.
                    .withImportOption(location -> !location.matches(GENERATED))
                    .importPackages("org.pdtoolkit");

    private static final String RAFT = "org.pdtoolkit.raft..";
    private static final String KV = "org.pdtoolkit.kv..";
    private static final String SCHEDULE = "org.pdtoolkit.schedule..";
    private static final String PLACEMENT = "org.pdtoolkit.placement..";
    private static final String MEMBER = "org.pdtoolkit.member..";
    private static final String SERVER = "org.pdtoolkit.server..";

    /**
     * Packages, and those of the same module that each may use: sockets and certificates know
     * nothing above them, an API's packages know the tools and contracts below them and not one
     * another. A new package gets a row. The root of a module may use all of it.
     */
    private static final String IMPORTS =
            """
            member.content         |
            member.disk            |
            member.group           |
            member.peer            | disk
            member.start           | disk group peer
            member.loop            | content disk group peer start
            server.tls             |
            server.work            |
            server.errors          |
            server.systemd         |
            server.port            | tls work
            server.rest            | errors port work
            server.grpc            | port tls work
            server.config          | etcd.auth tls
            server.observe         | config errors work
            server.offline         | config
            server.start.discovery | config observe port tls
            server.start           | config grpc start.discovery tls
            server.proxy           | etcd.gateway observe port tls
            server.stores          | grpc
            server.etcd.auth       | tls work
            server.etcd.gateway    | port work
            server.etcd.grpc       | errors etcd.auth grpc tls work
            server.etcd.pages      | observe port rest work
            server.pd.access       | port rest work
            server.pd.cluster      | errors rest work
            server.pd.replication  | pd.cluster rest
            server.pd.storeconfig  | config pd.cluster pd.http rest work
            server.pd.metrics      | observe pd.replication
            server.pd.settings     | config errors pd.cluster rest
            server.pd.resource     | errors pd.settings rest work
            server.pd.keyspace     | errors pd.cluster rest work
            server.pd.gc           | errors pd.keyspace rest work
            server.pd.grpc         | errors grpc observe port tls work
            server.pd.grpc         | pd.cluster pd.gc pd.keyspace pd.replication pd.resource
            server.pd.http         | errors observe port rest tls work pd.access pd.settings
            server.pd.http         | pd.cluster pd.gc pd.keyspace pd.replication pd.resource
            ctl.client             |
            ctl.keys               | client
            ctl.render             | client
            ctl.cli                | client render
            ctl.command.*          | cli client keys render
            ctl.command            | cli client command.* render
            ctl.shell              | cli client command render
            """;

    /** Futures cross the contract between the layers; nothing else of concurrency does. */
    private static final DescribedPredicate<JavaClass> FUTURES =
            type(CompletableFuture.class)
                    .or(type(CompletionStage.class))
                    .or(type(CompletionException.class));

    private static final DescribedPredicate<JavaClass> OUTSIDE_WORLD =
            resideInAnyPackage(
                            "java.io..",
                            "java.nio.file..",
                            "java.nio.channels..",
                            "java.net..",
                            "java.util.concurrent..")
                    .and(not(FUTURES))
                    .and(not(type(java.io.Serializable.class)))
                    .as("input, output, sockets or concurrency");

    private static final DescribedPredicate<JavaClass> SERVER_ROOT =
            DescribedPredicate.describe(
                    "the root package of the server",
                    c -> c.getPackageName().equals("org.pdtoolkit.server"));

    private static void holds(ArchRule rule) {
        rule.check(CLASSES);
    }

    @Test
    void theClassesUnderTestAreThere() {
        for (String name :
                new String[] {
                    "org.pdtoolkit.raft.RaftNode",
                    "org.pdtoolkit.kv.ReplicatedKv",
                    "org.pdtoolkit.placement.PdLeadership",
                    "org.pdtoolkit.server.Main",
                    "org.pdtoolkit.storage.LogStore"
                }) {
            assertTrue(CLASSES.contain(name), name);
        }
    }

    @Test
    void aBrokenRuleIsReported() {
        ArchRule wrong = noClasses().that().resideInAPackage(RAFT).should().bePublic();
        assertThrows(AssertionError.class, () -> wrong.check(CLASSES));
    }

    @Test
    void raftKnowsOnlyItselfAndPureJava() {
        holds(
                classes()
                        .that()
                        .resideInAPackage(RAFT)
                        .should()
                        .onlyDependOnClassesThat(resideInAnyPackage(RAFT, "java.."))
                        .allowEmptyShould(false));
    }

    @Test
    void pureModulesTouchNoOutsideWorld() {
        holds(
                noClasses()
                        .that()
                        .resideInAnyPackage(RAFT, SCHEDULE, PLACEMENT)
                        .should()
                        .dependOnClassesThat(OUTSIDE_WORLD));
        holds(
                noClasses()
                        .that()
                        .resideInAPackage(KV)
                        .should()
                        .dependOnClassesThat(
                                OUTSIDE_WORLD.and(
                                        not(resideInAPackage("java.util.concurrent..")))));
    }

    @Test
    void pureModulesHaveNoClockThreadOrChance() {
        holds(
                noClasses()
                        .that()
                        .resideInAnyPackage(RAFT, KV, SCHEDULE, PLACEMENT)
                        .should()
                        .callMethod(System.class, "nanoTime")
                        .orShould()
                        .callMethod(System.class, "currentTimeMillis")
                        .orShould()
                        .dependOnClassesThat(
                                type(Thread.class)
                                        .or(type(java.util.Random.class))
                                        .or(type(java.util.SplittableRandom.class))
                                        .or(type(java.time.Clock.class))
                                        .or(type(java.time.Instant.class))));
    }

    @Test
    void kvKnowsStorageAndNothingAbove() {
        holds(
                noClasses()
                        .that()
                        .resideInAPackage(KV)
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        RAFT, PLACEMENT, SERVER, "org.pdtoolkit.wire..")));
    }

    @Test
    void placementKnowsOnlyTheContractsOfKv() {
        holds(
                classes()
                        .that()
                        .resideInAPackage(PLACEMENT)
                        .should()
                        .onlyDependOnClassesThat(
                                resideInAnyPackage(
                                        PLACEMENT,
                                        SCHEDULE,
                                        "org.pdtoolkit.kv",
                                        "org.pdtoolkit.kv.group",
                                        "org.pcollections",
                                        "org.pdtoolkit.bytes",
                                        "java..")));
    }

    @Test
    void scheduleKnowsOnlyItselfBytesAndCollections() {
        holds(
                classes()
                        .that()
                        .resideInAPackage(SCHEDULE)
                        .should()
                        .onlyDependOnClassesThat(
                                resideInAnyPackage(
                                        SCHEDULE,
                                        "org.pdtoolkit.bytes",
                                        "org.pdtoolkit.units",
                                        "org.pcollections",
                                        "java..")));
    }

    @Test
    void wireKnowsNoLayer() {
        holds(
                noClasses()
                        .that()
                        .resideInAPackage("org.pdtoolkit.wire..")
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(RAFT, KV, SCHEDULE, PLACEMENT, SERVER)));
    }

    @Test
    void backendsKnowOnlyTheSpi() {
        String h2 = "org.pdtoolkit.storage.h2..";
        holds(
                classes()
                        .that()
                        .resideInAPackage("org.pdtoolkit.storage..")
                        .and()
                        .resideOutsideOfPackages(h2, "org.pdtoolkit.storage.tck..")
                        .should()
                        .onlyDependOnClassesThat(
                                resideInAnyPackage(
                                                "org.pdtoolkit.storage..",
                                                "org.pdtoolkit.bytes",
                                                "java..")
                                        .and(not(resideInAPackage(h2)))));
        holds(
                classes()
                        .that()
                        .resideInAPackage(h2)
                        .should()
                        .onlyDependOnClassesThat(
                                resideInAnyPackage(
                                        h2,
                                        "org.pdtoolkit.storage",
                                        "org.pdtoolkit.storage.support",
                                        "org.pdtoolkit.bytes",
                                        "org.h2.mvstore..",
                                        "java..")));
    }

    @Test
    void serverKnowsNoBackend() {
        holds(
                noClasses()
                        .that()
                        .resideInAnyPackage(SERVER, MEMBER)
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        "org.pdtoolkit.storage.file..",
                                        "org.pdtoolkit.storage.h2..")));
    }

    @Test
    void packagesUseWhatTheirRowSays() {
        Map<String, Set<String>> rows = new HashMap<>();
        for (String row : IMPORTS.lines().toList()) {
            String[] cells = row.split("\\|", -1);
            rows.computeIfAbsent(cells[0].strip(), name -> new TreeSet<>())
                    .addAll(List.of(cells[1].strip().split(" ")));
        }
        // pdctl is not on the class path: tests run it as a process.
        JavaClasses pdctl = new ClassFileImporter().importPath("../../pdctl/target/classes");
        Set<String> mistakes = new TreeSet<>();
        Set<String> seen = new TreeSet<>();
        for (JavaClass user : Stream.concat(CLASSES.stream(), pdctl.stream()).toList()) {
            String from = rowOf(user);
            if (!from.matches("(member|server|ctl)\\..*")) {
                continue;
            }
            seen.add(from);
            String module = from.substring(0, from.indexOf('.'));
            for (Dependency use : user.getDirectDependenciesFromSelf()) {
                JavaClass used = use.getTargetClass().getBaseComponentType();
                String to = rowOf(used);
                if (to.startsWith(module)
                        && !used.getPackageName().equals(user.getPackageName())
                        && !rows.getOrDefault(from, Set.of())
                                .contains(to.replace(module + ".", ""))) {
                    mistakes.add(from + " uses " + to + ", as in " + user.getSimpleName());
                }
            }
        }
        assertEquals(new TreeSet<>(rows.keySet()), seen, "a row for each package");
        assertEquals(Set.of(), mistakes);
    }

    private static String rowOf(JavaClass one) {
        return one.getPackageName()
                .replace("org.pdtoolkit.", "")
                .replaceFirst("^ctl\\.command\\..*", "ctl.command.*");
    }

    @Test
    void adaptersAndTheMemberDoNotKnowOneAnother() {
        holds(
                noClasses()
                        .that()
                        .resideInAnyPackage(
                                "..server.etcd..",
                                "..server.pd..",
                                "..server.grpc..",
                                "..server.rest..",
                                "..server.port..")
                        .should()
                        .dependOnClassesThat(resideInAnyPackage(MEMBER, RAFT)));
        holds(
                noClasses()
                        .that()
                        .resideInAPackage(MEMBER)
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        SERVER, PLACEMENT, "org.pdtoolkit.wire..", "io.grpc..")));
    }

    /** A page that is given to no server answers 404, and nothing else would tell. */
    @Test
    void everyPageAndCallIsServed() {
        DescribedPredicate<JavaClass> served =
                assignableTo("org.pdtoolkit.net.rest.HttpEndpoints")
                        .or(assignableTo("org.pdtoolkit.pdapi.grpc.PdCalls"))
                        .and(not(INTERFACES));
        assertTrue(CLASSES.stream().anyMatch(served), "there are pages and calls");
        for (JavaClass pages : CLASSES.that(served)) {
            assertTrue(
                    pages.getConstructorCallsToSelf().stream()
                            .anyMatch(call -> !call.getOriginOwner().equals(pages)),
                    pages.getName());
        }
    }

    @Test
    void onlyMainWiresThingsTogether() {
        holds(
                noClasses()
                        .that(resideInAPackage("org.pdtoolkit..").and(not(SERVER_ROOT)))
                        .and()
                        .resideOutsideOfPackage("org.pdtoolkit.tests..")
                        .should()
                        .dependOnClassesThat(SERVER_ROOT));
    }

    @Test
    void packagesHaveNoCycles() {
        for (String layer :
                new String[] {"raft", "kv", "schedule", "placement", "member", "storage"}) {
            holds(slices().matching("org.pdtoolkit." + layer + ".(*)..").should().beFreeOfCycles());
        }
        holds(slices().matching("org.pdtoolkit.server.(**)").should().beFreeOfCycles());
    }
}
