package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.Repairs.assertRejoins;
import static org.pdtoolkit.server.Repairs.member;
import static org.pdtoolkit.server.Repairs.members;
import static org.pdtoolkit.server.Repairs.put;
import static org.pdtoolkit.server.Repairs.repair;
import static org.pdtoolkit.server.Repairs.startCluster;

import io.grpc.Metadata;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.tools.storage.StorageCommand;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.etcdserverpb.AuthEnableRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthUserAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserGrantRoleRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthenticateRequest;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberUpdateRequest;

/** Tests {@code pd-node storage repair} against real members. */
@Tag("slow")
class StorageRepairTest {
    private static final String COMMAND = "pd-node storage repair";

    @TempDir private Path folder;

    /** The log holds the hard state and the member's identity. */
    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void repairsDamageInEveryKindOfFileAndKeepsTheOldData(String backend) throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder, "--storage=" + backend)) {
            Path data = cluster.dataDir("pd3");
            for (String part : List.of("log", "state", "FORMAT")) {
                put(cluster, part);
                long oldId = member(cluster, "pd3").getID();
                cluster.stop("pd3");
                damage(data, part);
                Tool.Result verified = Tool.run("verify", data);
                assertOutcome(3, COMMAND, verified);
                String refusal =
                        assertThrows(StorageException.class, () -> cluster.start("pd3"))
                                .getMessage();
                assertTrue(refusal.contains(COMMAND), refusal);
                Map<String, Bytes> damaged = files(data);
                Path history = Files.createDirectories(data.resolve("history/1"));

                Tool.Result repaired = repair(cluster, "pd3");
                assertOutcome(0, "repaired", repaired);
                assertTrue(Files.exists(history), "the event history stays in place");
                Path aside = Path.of(repaired.out().replaceAll("(?s).*may delete ", "").strip());
                assertEquals(damaged, files(aside));
                assertOutcome(0, "nothing was changed", repair(cluster, "pd3"));
                assertRejoins(cluster, "pd3", oldId, false, part);
            }
        }
    }

    /**
     * If pd3 returned empty while pd1 is down, pd2 and pd3 could elect a leader without the key.
     */
    @Test
    void keepsAWriteThatOnlyTheDamagedMemberAndOneOtherAcknowledged() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            long oldId = member(cluster, "pd3").getID();
            cluster.stop("pd2");
            put(cluster, "acknowledged");
            cluster.stop("pd3");
            cluster.stop("pd1");
            damage(cluster.dataDir("pd3"), "log");
            cluster.start("pd2");
            Map<String, Bytes> before = files(cluster.dataDir("pd3"));

            assertOutcome(5, "pdctl recover", repair(cluster, "pd3"));
            assertEquals(before, files(cluster.dataDir("pd3")));

            cluster.start("pd1");
            assertEquals(oldId, member(cluster, "pd3").getID());
            assertOutcome(0, "repaired", repair(cluster, "pd3"));
            assertRejoins(cluster, "pd3", oldId, false, "acknowledged");
        }
    }

    /** With no peer to ask, the start writes the initial entries, so the directory looks intact. */
    @Test
    void repairsAWipedMemberThatStartedAlone() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            put(cluster, "key");
            long oldId = member(cluster, "pd3").getID();
            Repairs.NAMES.forEach(cluster::stop);
            Files.move(cluster.dataDir("pd3"), folder.resolve("lost"));
            cluster.start("pd3");
            cluster.stop("pd3");
            cluster.start("pd1");
            cluster.start("pd2");
            put(cluster, "quorum");

            assertOutcome(0, "repaired", repair(cluster, "pd3"));
            assertRejoins(cluster, "pd3", oldId, false, "key");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void continuesAfterAnInterruptionAtEachStepAndKeepsTheRole(boolean learner) throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            put(cluster, "key");
            if (learner) {
                makeLearner(cluster);
            }
            Path data = cluster.dataDir("pd3");
            for (String step : List.of("removed member", "moved the old data", "added this node")) {
                long oldId = member(cluster, "pd3").getID();
                cluster.stop("pd3");
                damage(data, "log");
                Map<String, Bytes> damaged = files(data);
                interruptAfter(step, cluster);
                if (!step.equals("removed member")) {
                    String refusal =
                            assertThrows(NodeStartException.class, () -> cluster.start("pd3"))
                                    .getMessage();
                    assertTrue(refusal.contains("has not finished"), refusal);
                    assertEquals(List.of(RepairState.FILE), List.copyOf(files(data).keySet()));
                }
                if (step.equals("moved the old data")) {
                    // The state after an interruption between two renames.
                    Path aside = data.resolve(RepairState.read(data).orElseThrow().setAside());
                    Files.move(aside.resolve("state"), data.resolve("state"));
                }

                assertOutcome(0, "repaired", repair(cluster, "pd3"));
                Path aside = data.resolve(RepairState.read(data).orElseThrow().setAside());
                assertEquals(damaged, files(aside));
                assertRejoins(cluster, "pd3", oldId, learner, "key");
            }
        }
    }

    @Test
    void namesTheWayToRepairAMemberThatWasDamagedWhileItMoved() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            put(cluster, "key");
            Member old = member(cluster, "pd3");
            cluster.stop("pd3");
            damage(cluster.dataDir("pd3"), "log");
            String url = cluster.peerUrl("moved");
            Path file = cluster.file("pd3");
            Files.writeString(file, Files.readString(file).replace(old.getPeerURLs(0), url));

            assertOutcome(
                    2, "'pdctl member update pd3 --peer-urls " + url + "'", repair(cluster, "pd3"));
            MemberUpdateRequest update =
                    MemberUpdateRequest.newBuilder().setID(old.getID()).addPeerURLs(url).build();
            cluster.rpc("pd1", to -> ClusterGrpc.newBlockingStub(to).memberUpdate(update));
            assertOutcome(0, "repaired", repair(cluster, "pd3"));
            assertRejoins(cluster, "pd3", old.getID(), false, "key");
        }
    }

    /** The directory is named by the second, which can repeat or be set back. */
    @Test
    void neverMixesTheOldDataWithThatOfAnEarlierRepair() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            Path data = cluster.dataDir("pd3");
            cluster.stop("pd3");
            Map<String, Bytes> before = files(data);
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            for (int second = 0; second < 300; second++) {
                String time = now.plusSeconds(second).toString().replaceAll("[-:]", "");
                Path earlier = Files.createDirectory(data.resolve(RepairState.SET_ASIDE + time));
                Files.writeString(earlier.resolve("FORMAT"), "earlier");
            }

            assertOutcome(0, "repaired", repair(cluster, "pd3", "--force"));

            Path aside = data.resolve(RepairState.read(data).orElseThrow().setAside());
            assertEquals(before, files(aside));
        }
    }

    /** Replaces pd3 by a learner. */
    private static void makeLearner(EmbeddedCluster cluster) {
        Member old = member(cluster, "pd3");
        cluster.stop("pd3");
        MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(old.getID()).build();
        cluster.rpc("pd1", to -> ClusterGrpc.newBlockingStub(to).memberRemove(remove));
        MemberAddRequest add =
                MemberAddRequest.newBuilder()
                        .addAllPeerURLs(old.getPeerURLsList())
                        .setIsLearner(true)
                        .build();
        cluster.rpc("pd1", to -> ClusterGrpc.newBlockingStub(to).memberAdd(add));
        assertOutcome(0, "stays a learner", repair(cluster, "pd3"));
        assertRejoins(cluster, "pd3", old.getID(), true, "key");
    }

    /** Aborts a repair when it reports the step, before it records anything else. */
    private static void interruptAfter(String step, EmbeddedCluster cluster) {
        PrintStream steps =
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
                    @Override
                    public void println(String line) {
                        if (line.startsWith(step)) {
                            throw new IllegalStateException("interrupted");
                        }
                    }
                };
        String[] words = {
            "repair", cluster.dataDir("pd3").toString(), "--config=" + cluster.file("pd3")
        };
        assertEquals(1, StorageCommand.run(words, InputStream.nullInputStream(), steps, steps));
    }

    @Test
    void refusesToRemoveTheWrongMemberOrToMoveOtherFiles() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            put(cluster, "key");
            List<Member> before = members(cluster);
            Path data = cluster.dataDir("pd3");
            String pd1 = "--endpoints=" + cluster.clientUrl("pd1");
            String asPd2 = "--peer-urls=" + cluster.peerUrl("pd2");
            String asPd3 = "--peer-urls=" + cluster.peerUrl("pd3");
            Path empty = Files.createDirectory(folder.resolve("empty"));
            assertOutcome(4, "in use", repair(cluster, "pd3"));
            assertOutcome(2, "is running", Tool.run("repair", empty, pd1, "--", asPd2));
            cluster.stop("pd3");
            assertOutcome(0, "no damage found", repair(cluster, "pd3"));
            assertOutcome(
                    2,
                    "is for data-dir",
                    Tool.run("repair", data, "--config", cluster.file("pd2")));
            assertOutcome(
                    2,
                    "but the configuration has",
                    Tool.run("repair", data, pd1, "--", "--peer-urls=http://127.0.0.1:1"));
            assertOutcome(
                    2,
                    "not a pd-node data directory",
                    Tool.run("repair", folder, pd1, "--", asPd3));
            assertOutcome(
                    2,
                    "no such directory",
                    Tool.run("repair", folder.resolve("typo"), pd1, "--", asPd3));
            assertOutcome(2, "no other member is known", Tool.run("repair", empty, "--", asPd3));
            assertOutcome(
                    2, "force-new-cluster", repair(cluster, "pd3", "--", "--force-new-cluster"));
            assertOutcome(2, "invalid --endpoints", repair(cluster, "pd3", "--endpoints=pd1"));
            assertEquals(before, members(cluster));

            long oldId = member(cluster, "pd3").getID();
            // A user is accepted although etcd's authentication is off.
            Path password = Files.writeString(folder.resolve("password"), "secret\n");
            assertOutcome(
                    0,
                    "repaired",
                    repair(cluster, "pd3", "--force", "--user=any", "--password-file", password));
            assertRejoins(cluster, "pd3", oldId, false, "key");
        }
    }

    @Test
    void replacesALostDiskUnderMutualTlsAndAuthentication() throws Exception {
        X509Bundle authority = Certificates.authority("CN=test authority");
        X509Bundle node =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=node")
                        .addSanIpAddress("127.0.0.1")
                        .buildIssuedBy(authority);
        TlsFiles tls = new Certificates(authority, node).files(folder, true);
        String[] security = {
            "--cacert=" + tls.authority().orElseThrow(),
            "--cert=" + tls.certificate(),
            "--key=" + tls.key()
        };
        try (EmbeddedCluster cluster = startCluster(folder, Optional.of(tls), security)) {
            put(cluster, "key");
            long oldId = member(cluster, "pd3").getID();
            enableAuthentication(cluster);
            cluster.stop("pd3");
            Files.move(cluster.dataDir("pd3"), folder.resolve("lost"));

            assertOutcome(5, "--user", repair(cluster, "pd3"));
            Path password = Files.writeString(folder.resolve("password"), "secret\n");
            Tool.Result repaired =
                    repair(cluster, "pd3", "--user=root", "--password-file", password);
            assertOutcome(0, "repaired", repaired);
            assertFalse(repaired.out().contains("delete"), repaired.out());
            assertRejoins(cluster, "pd3", oldId, false, "key");
        }
    }

    @Test
    void aJoinUnderAuthenticationNamesTheWayToAddAMember() throws IOException {
        try (EmbeddedCluster cluster = startCluster(folder)) {
            enableAuthentication(cluster);
            cluster.writeFlags("pd4", "--join=" + cluster.clientUrl("pd1"));

            String refusal =
                    assertThrows(NodeStartException.class, () -> cluster.start("pd4")).getMessage();

            assertTrue(refusal.contains("'pdctl member add' as root"), refusal);
        }
    }

    private static void enableAuthentication(EmbeddedCluster cluster) {
        AuthUserAddRequest user =
                AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build();
        cluster.rpc("pd1", to -> AuthGrpc.newBlockingStub(to).userAdd(user));
        AuthUserGrantRoleRequest role =
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build();
        cluster.rpc("pd1", to -> AuthGrpc.newBlockingStub(to).userGrantRole(role));
        AuthEnableRequest enable = AuthEnableRequest.getDefaultInstance();
        cluster.rpc("pd1", to -> AuthGrpc.newBlockingStub(to).authEnable(enable));
        AuthenticateRequest login =
                AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
        String token =
                cluster.rpc("pd1", to -> AuthGrpc.newBlockingStub(to).authenticate(login))
                        .getToken();
        cluster.headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }

    private static void assertOutcome(int code, String text, Tool.Result result) {
        String output = result.out() + result.err();
        assertEquals(code, result.code(), output);
        assertTrue(output.contains(text), output);
    }

    /** Flips bits near the start of each file whose path begins with {@code part}. */
    private static void damage(Path data, String part) throws IOException {
        for (Map.Entry<String, Bytes> file : files(data).entrySet()) {
            if (file.getKey().startsWith(part)) {
                byte[] content = file.getValue().toArray();
                for (int at = Math.min(100, content.length / 2);
                        at < Math.min(content.length, 400);
                        at += 50) {
                    content[at] ^= 1;
                }
                Files.write(data.resolve(file.getKey()), content);
            }
        }
    }

    /** Returns the files of a data directory, without LOCK, history and set-aside data. */
    private static Map<String, Bytes> files(Path data) throws IOException {
        Map<String, Bytes> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String name = data.relativize(file).toString();
                if (!name.equals("LOCK")
                        && !name.startsWith("history/")
                        && !name.startsWith(RepairState.SET_ASIDE)) {
                    files.put(name, Bytes.wrap(Files.readAllBytes(file)));
                }
            }
        }
        return files;
    }
}
