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
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.etcd.jetcd.KV;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.placement.PdScheduling;

/**
 * Checks the allowed dependencies between modules and packages, and that the deterministic modules
 * use no I/O, clocks or threads. The Maven class path enforces most of this already. These rules
 * cover what it cannot: parts of the JDK, and packages within one module.
 */
@Tag("slow")
class ArchitectureTest {
    private static final Pattern GENERATED = Pattern.compile(".*/org/pdtoolkit/wire/\\w+/.*");

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    // Skip the generated protobuf classes, which are larger than all other code
                    // together.
                    .withImportOption(location -> !location.matches(GENERATED))
                    .importPackages("org.pdtoolkit");

    private static final String RAFT = "org.pdtoolkit.raft..";
    private static final String KV = "org.pdtoolkit.kv..";
    private static final String SCHEDULE = "org.pdtoolkit.schedule..";
    private static final String PLACEMENT = "org.pdtoolkit.placement..";
    private static final String MEMBER = "org.pdtoolkit.member..";

    private static final String ENCRYPTION = "org.pdtoolkit.storage.encryption";
    private static final String CLUSTER = "org.pdtoolkit.cluster..";

    /** Each module of pd-node, by its root package, and the modules that it may use. */
    private static final String MODULES =
            """
            units     |
            raft      |
            kv        | bytes storage
            schedule  | bytes units
            wire      | bytes units
            api       | bytes units schedule
            placement | bytes kv schedule
            http      | kv
            member    | bytes units storage raft kv http
            net       | bytes units kv http wire api
            cluster   | bytes units storage kv schedule placement wire api
            config    | bytes units storage kv member wire api net
            etcdapi   | bytes kv wire api net
            pdapi     | bytes units kv http schedule placement wire api net cluster
            tools | bytes units storage raft kv http member \
            schedule placement wire api net cluster config
            """;

    /**
     * The future types, which are the only part of {@code java.util.concurrent} that the
     * deterministic modules may use, because the interfaces between the layers return them.
     */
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

    private static final DescribedPredicate<JavaAccess<?>> SCHEDULING_TASK =
            DescribedPredicate.describe(
                    "a task is passed to the scheduling thread",
                    access ->
                            access.getTargetOwner().isAssignableTo(PdScheduling.class)
                                    && Set.of("query", "change").contains(access.getName()));

    /** A lookup with a literal key, or a parser's field name, in a file that handles JSON. */
    private static final Pattern READS_BY_NAME =
            Pattern.compile(
                    "\\.(get|getOrDefault|containsKey|remove)\\(\\s*\"[^\" ]+\"\\s*[,)]"
                            + "|(currentName|CurrentName|nextFieldName)\\(\\)\\s*(\\.equals|\\))");

    private static final Pattern HANDLES_JSON =
            Pattern.compile(
                    "Json\\.(parse|fields|tree|value)\\(|JsonParser"
                            + "|Map<(\\?, \\?|String, Object)>");

    /** A literal that starts like a path of the API, or a route that is put together. */
    private static final Pattern SPELLS_PATH =
            Pattern.compile(
                    "\"/?(pd/|resource-manager/|api/)?(api/)?v[123]/"
                            + "|\"/(pd/api|debug|metrics|health)\\b"
                            + "|(V1|V2|RESOURCES)\\s*\\+\\s*\"\\w|Route\\.of\\([^;]*?\"/");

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
        assertThrows(
                AssertionError.class,
                () ->
                        holds(
                                noClasses()
                                        .that()
                                        .resideInAPackage(CLUSTER)
                                        .should()
                                        .accessTargetWhere(SCHEDULING_TASK)));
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
    void pureModulesUseNoClockThreadOrRandom() {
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
    void backendsKnowOnlyTheSpi() {
        String h2 = "org.pdtoolkit.storage.h2..";
        holds(
                classes()
                        .that()
                        .resideInAPackage("org.pdtoolkit.storage..")
                        .and()
                        .resideOutsideOfPackages(h2, "org.pdtoolkit.storage.tck..", ENCRYPTION)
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
    void onlyTheDecoratorUsesTink() {
        holds(
                noClasses()
                        .that()
                        .resideOutsideOfPackage(ENCRYPTION)
                        .should()
                        .dependOnClassesThat(resideInAPackage("com.google.crypto..")));
    }

    @Test
    void onlyTheExportUsesSql() {
        holds(
                noClasses()
                        .that()
                        .resideOutsideOfPackages("org.pdtoolkit.tools.sql", "org.pdtoolkit.tests..")
                        .should()
                        .dependOnClassesThat(type(java.sql.Connection.class)));
    }

    @Test
    void onlyTestsKnowABackend() {
        holds(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(
                                "org.pdtoolkit.storage..",
                                "org.pdtoolkit.tests..",
                                "org.pdtoolkit.sim..")
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        "org.pdtoolkit.storage.file..",
                                        "org.pdtoolkit.storage.h2..")));
    }

    @Test
    void packagesUseWhatTheirRowSays() throws IOException {
        Map<String, Set<String>> rows;
        try (InputStream table = ArchitectureTest.class.getResourceAsStream("packages.txt")) {
            rows = parseRows(new String(table.readAllBytes(), StandardCharsets.UTF_8));
        }
        // pdctl is not on the class path: tests run it as a process.
        JavaClasses pdctl =
                new ClassFileImporter()
                        .importPaths(
                                "../../pdctl/target/classes", "../../pdctl/client/target/classes");
        Set<String> mistakes = new TreeSet<>();
        Set<String> seen = new TreeSet<>();
        for (JavaClass user : Stream.concat(CLASSES.stream(), pdctl.stream()).toList()) {
            String from = rowOf(user);
            if (!from.matches("(member|net|cluster|etcdapi|pdapi|tools|server|ctl)\\..*")) {
                continue;
            }
            seen.add(from);
            String module = from.substring(0, from.indexOf('.'));
            for (Dependency use : user.getDirectDependenciesFromSelf()) {
                JavaClass used = use.getTargetClass().getBaseComponentType();
                String to = rowOf(used);
                if ((to + ".").startsWith(module + ".")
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

    /**
     * Returns the lines of a source file of pdctl that bypass the records and routes of the API.
     */
    private static List<String> bypassesOfTheApi(String source) {
        boolean json = HANDLES_JSON.matcher(source).find();
        return Stream.concat(
                        SPELLS_PATH.matcher(source).results(),
                        READS_BY_NAME.matcher(json ? source : "").results())
                .map(MatchResult::group)
                .toList();
    }

    /** Class files do not show which literal a call gets, so this rule reads the sources. */
    @Test
    void pdctlNamesNoFieldAndNoPathOfTheApi() throws IOException {
        Map<String, List<String>> mistakes = new TreeMap<>();
        for (String module : List.of("../../pdctl", "../../pdctl/client")) {
            try (Stream<Path> tree = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : tree.filter(Files::isRegularFile).toList()) {
                    // Rendering, which includes jq, treats the fields of any response alike.
                    if (!file.getParent().endsWith("render")) {
                        mistakes.put(file.toString(), bypassesOfTheApi(Files.readString(file)));
                    }
                }
            }
        }
        assertTrue(mistakes.size() > 100, "the sources are there");
        mistakes.values().removeIf(List::isEmpty);
        assertEquals(Map.of(), mistakes);
    }

    @Test
    void aBypassOfTheApiIsReported() {
        for (String source :
                List.of(
                        "Json.fields(tree).get(\"leader\")",
                        "Map<?, ?> store; store.getOrDefault(\n\"id\", 0)",
                        "JsonParser in; switch (in.currentName()) {",
                        "new Request(what, \"GET\", \"/pd/api/v1/stores\")",
                        "call(what, \"v1/stores\")",
                        "Route.of(\"GET\", Route.V1 + \"stores\")")) {
            assertFalse(bypassesOfTheApi(source).isEmpty(), source);
        }
    }

    private static Map<String, Set<String>> parseRows(String table) {
        Map<String, Set<String>> rows = new HashMap<>();
        for (String row : table.lines().filter(line -> line.contains("|")).toList()) {
            String[] cells = row.split("\\|", -1);
            rows.put(cells[0].strip(), Set.of(cells[1].strip().split(" ")));
        }
        return rows;
    }

    @Test
    void modulesUseWhatTheirRowSays() {
        parseRows(MODULES)
                .forEach((module, used) -> {
                    String[] allowed =
                            Stream.concat(Stream.of(module), used.stream())
                                    .filter(name -> !name.isEmpty())
                                    .map(name -> "org.pdtoolkit." + name + "..")
                                    .toArray(String[]::new);
                    holds(
                            noClasses()
                                    .that()
                                    .resideInAPackage("org.pdtoolkit." + module + "..")
                                    .should()
                                    .dependOnClassesThat(
                                            resideInAPackage("org.pdtoolkit..")
                                                    .and(not(resideInAnyPackage(allowed)))));
                });
    }

    @Test
    void clusterKnowsNoTransport() {
        holds(
                noClasses()
                        .that()
                        .resideInAPackage(CLUSTER)
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage("io.grpc..", "io.netty..", "org.apache.hc..")));
    }

    @Test
    void adaptersRunNoCodeOnTheSchedulingThread() {
        holds(
                noClasses()
                        .that()
                        .resideInAPackage("org.pdtoolkit.pdapi..")
                        .and()
                        .resideOutsideOfPackage("org.pdtoolkit.pdapi.metrics")
                        .should()
                        .accessTargetWhere(SCHEDULING_TASK));
    }

    @Test
    void wiringDoesNotDependOnTheClassesAboveIt() {
        holds(
                noClasses()
                        .that()
                        .implement("org.pdtoolkit.server.Wiring")
                        .should()
                        .dependOnClassesThat()
                        .haveNameMatching(
                                "org.pdtoolkit.server.(Main|PdNode|NodeWiring|ClientListeners)"));
    }

    private static String rowOf(JavaClass one) {
        return one.getPackageName()
                .replace("org.pdtoolkit.", "")
                .replaceFirst("^ctl\\.command\\..*", "ctl.command.*");
    }

    @Test
    void theMemberKnowsNoGrpc() {
        holds(
                noClasses()
                        .that()
                        .resideInAPackage(MEMBER)
                        .should()
                        .dependOnClassesThat(resideInAPackage("io.grpc..")));
    }

    /**
     * Checks that every class of HTTP endpoints or gRPC handlers is instantiated. If one were not
     * registered, its routes would return 404 and no other check would notice.
     */
    @Test
    void everyEndpointAndCallIsServed() {
        DescribedPredicate<JavaClass> served =
                assignableTo("org.pdtoolkit.net.rest.HttpEndpoints")
                        .or(assignableTo("org.pdtoolkit.pdapi.grpc.PdCalls"))
                        .and(not(INTERFACES));
        assertTrue(CLASSES.stream().anyMatch(served), "there are endpoints and calls");
        for (JavaClass handlers : CLASSES.that(served)) {
            assertTrue(
                    handlers.getConstructorCallsToSelf().stream()
                            .anyMatch(call -> !call.getOriginOwner().equals(handlers)),
                    handlers.getName());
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

    /** Other channels would report some broken connections as UNKNOWN, which nobody retries. */
    @Test
    void onlyOutboundCreatesGrpcChannels() {
        List<String> creators =
                CLASSES.that(not(resideInAPackage("org.pdtoolkit.tests.."))).stream()
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> isChannelBuilder(call.getTarget().getRawReturnType()))
                        .filter(call -> call.getName().matches("for(Address|Target)|newChannelB.*"))
                        .map(call -> call.getOriginOwner().getSimpleName())
                        .distinct()
                        .toList();
        assertEquals(List.of("Outbound"), creators);
    }

    private static boolean isChannelBuilder(JavaClass type) {
        return type.getName().matches("io\\.grpc\\..*ChannelBuilder");
    }

    @Test
    void packagesHaveNoCycles() {
        for (String layer :
                new String[] {"raft", "kv", "schedule", "placement", "member", "storage"}) {
            holds(slices().matching("org.pdtoolkit." + layer + ".(*)..").should().beFreeOfCycles());
        }
        for (String module : List.of("net", "cluster", "etcdapi", "pdapi", "tools", "server")) {
            holds(slices().matching("org.pdtoolkit." + module + ".(**)").should().beFreeOfCycles());
        }
    }
}
