package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code tiup publish}, and the pin that the migration script sets and removes. */
class TiupTest {
    private static final String PINNED =
            TiupHome.META.replace(
                    "topology:\n", "topology:\n    component_versions:\n        pd: v0.5.0\n");

    private TiupHome home;
    private String archive;

    @BeforeEach
    void createHome(@TempDir Path directory) throws IOException {
        home = new TiupHome(directory);
        archive = home.pack("first.tar.gz", "0.5.0", "amd64");
    }

    private String meta() throws IOException {
        return Files.readString(home.file("meta.yaml"));
    }

    @Test
    void aPublishedVersionIsReplacedOnlyOnRequest() throws IOException {
        home.expect(0, "Would publish", "tiup", "publish", archive, "--dry-run", "-o", "raw");
        home.shell("test ! -e mirror/pd-v0.5.0-linux-amd64.tar.gz");
        home.expect(
                0, "component_versions:\n  pd: v0.5.0\n", "tiup", "publish", archive, "-o", "raw");
        home.expect(0, "already has", "tiup", "publish", archive, "-o", "raw");

        String other = home.pack("second.tar.gz", "0.5.0", "amd64");
        home.expect(7, "has another build of pd v0.5.0", "tiup", "publish", other);
        home.expect(0, "linux/arm64", "tiup", "publish", home.pack("arm.tar.gz", "0.5.0", "arm64"));
        home.shell("cmp first.tar.gz mirror/pd-v0.5.0-linux-amd64.tar.gz");
        home.expect(0, "Published", "tiup", "publish", other, "--replace", "-o", "raw");
        home.shell("cmp second.tar.gz mirror/pd-v0.5.0-linux-amd64.tar.gz");
    }

    @Test
    void aMirrorWithoutPdIsEmptyButAnUnreadableOneIsNot() throws IOException {
        home.shell("rm mirror/pd-*");
        home.expect(0, "v0.5.0", "tiup", "publish", archive);
        home.shell("rm -r mirror");
        home.expect(1, "'tiup list pd' failed", "tiup", "publish", archive);
        home.shell("rm .tiup/mirror");
        home.expect(7, "tiup mirror clone", "tiup", "publish", archive);
    }

    @Test
    void theOutputMatchesTheSchema() {
        SchemaTest.assertFitsSchemaOf(
                "tiup publish", home.run("-o", "json", "tiup", "publish", archive));
        SchemaTest.assertFitsSchemaOf(
                "migrate pin",
                home.run("-o", "json", "migrate", "pin", "tidb", archive, "pd-node"));
    }

    @Test
    void mistakesAreNamed() throws IOException {
        home.expect(2, "no such file", "tiup", "publish", archive + ".missing");
        home.expect(2, "no pd-toolkit", "tiup", "publish", "~/mirror/pd-v8.5.3-linux-amd64.tar.gz");
        home.expect(2, "cannot use", "tiup", "publish", "~/bin/tiup");
        home.expect(1, "invalid signature", "tiup", "publish", archive, "--owner-key", archive);
        home.expect(3, "cluster typo was not found", "tiup", "publish", archive, "--pin", "typo");
        home.shell("test ! -e mirror/pd-v0.5.0-linux-amd64.tar.gz");
    }

    @Test
    void onlyAClusterThatIsPatchedWithThePackageIsPinned() throws IOException {
        Path patch = home.file("patch/pd.tar.gz");
        home.expect(7, "is not patched", "tiup", "publish", archive, "--pin", "tidb");
        Files.writeString(patch, "pd-server");
        home.expect(7, "is not patched", "tiup", "publish", archive, "--pin", "tidb");
        Files.write(patch, Files.readAllBytes(Path.of(archive)));
        home.expect(
                0,
                "Would pin",
                "tiup",
                "publish",
                archive,
                "--pin",
                "tidb",
                "--dry-run",
                "-o",
                "raw");
        assertEquals(TiupHome.META, meta());

        home.expect(0, "Pinned", "tiup", "publish", archive, "--pin", "tidb", "-o", "raw");
        assertEquals(PINNED, meta());
        // An upgrade forgets the patch.
        Files.delete(patch);
        home.expect(0, "Pinned", "tiup", "publish", archive, "--pin", "tidb", "-o", "raw");
        assertEquals(PINNED, meta());
    }

    @Test
    void aMoveIsPinnedIfTheMirrorHasItsPackage() throws IOException {
        String command = "pdctl tiup publish " + archive + " --pin tidb";
        home.expect(0, command, "migrate", "pin", "tidb", archive, "pd-node");
        home.expect(0, "v0.5.0", "tiup", "publish", home.pack("second.tar.gz", "0.5.0", "amd64"));
        home.expect(0, command, "migrate", "pin", "tidb", archive, "pd-node");
        assertEquals(TiupHome.META, meta());

        home.expect(0, "v0.5.0", "tiup", "publish", archive, "--replace");
        home.expect(0, "keeps pd-node", "migrate", "pin", "tidb", archive, "pd-node");
        assertEquals(PINNED, meta());

        String forked = TiupHome.META.replace("2379\n", "2379\n          source: pd-fork\n");
        Files.writeString(home.file("meta.yaml"), forked);
        home.expect(0, "component pd-fork", "migrate", "pin", "tidb", archive, "pd-node");
        assertEquals(forked, meta());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "component_versions:\n    pd: v0.4.0 # pinned",
                "component_versions:\n    'pd': v0.4.0",
                "component_versions:\n    pd:\n      v0.4.0",
                "pd_servers:\n  - source: pd-toolkit\n    host: a",
                "pd_servers:\n  - config:\n      source: pd-toolkit",
                "global: [",
                "global: &loop [*loop]"
            })
    void anEditThatWouldMissThePinOrChangeMoreIsRefused(String section) throws IOException {
        String text = "topology:\n  " + section + "\n";
        Files.writeString(home.file("meta.yaml"), text);
        home.expect(7, "layout", "migrate", "pin", "tidb", archive, "pd-server");
        assertEquals(text, meta());
    }

    /** Earlier releases of TiUP indent by two, and do not indent the items of a list. */
    @Test
    void theWayBackRemovesOnlyWhatWouldInstallTheToolkit() throws IOException {
        String layout =
                """
                topology:
                  component_versions:
                    tikv: v8.5.1
                %s  component_sources:
                %s  pd_servers:
                  - host: a
                %s  - host: b
                %3$s  cdc_servers: []
                """;
        Files.writeString(
                home.file("meta.yaml"),
                layout.formatted(
                        "    pd: v0.4.0\n", "    pd: pd-toolkit\n", "    source: pd-toolkit\n"));
        home.expect(0, "installs pd-server", "migrate", "pin", "tidb", archive, "pd-server");
        assertEquals(layout.formatted("", "", ""), meta());

        String ownPin = layout.formatted("    pd: v8.5.1\n", "", "");
        Files.writeString(home.file("meta.yaml"), ownPin);
        home.expect(0, "installs pd-server", "migrate", "pin", "tidb", archive, "pd-server");
        assertEquals(ownPin, meta());
        home.expect(0, "v0.5.0", "tiup", "publish", archive);
        home.expect(0, "keeps pd-node", "migrate", "pin", "tidb", archive, "pd-node");
        assertEquals(layout.formatted("    pd: v0.5.0\n", "", ""), meta());

        Files.writeString(
                home.file("meta.yaml"), "topology:\n  component_versions: {pd: v0.5.0}\n");
        home.expect(7, "layout", "migrate", "pin", "tidb", archive, "pd-server");
    }
}
