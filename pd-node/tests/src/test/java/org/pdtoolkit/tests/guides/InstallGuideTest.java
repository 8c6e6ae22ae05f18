package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Ports;

/** Runs the installation guide. Commands that need root run in a {@link ScratchSystem}. */
@Tag("long")
class InstallGuideTest {
    private static final String BUILD = "Build the packages";
    private static final String DEB = "From the Debian package";
    private static final String RPM = "From the rpm";
    private static final String ERASE = "Remove the rpm";
    private static final String ARCHIVE = "From the archive";
    private static final String PREFIX = "Another prefix";
    private static final String CLONE = "From a clone";
    private static final String NEW_JAVA = "After a change of Java";
    private static final String PURGE = "Remove the Debian package";
    private static final String UNINSTALL = "Remove another installation";

    private static final String OWN_FILES =
            "find /usr/{bin,lib,local,share} /etc /var/lib -path /var/lib/dpkg -prune -o"
                    + " \\( -name 'pd-*' -o -name 'pd[1-3].toml' -o -name '*pdctl*' \\) -print |"
                    + " sort";

    /** Repacks the package with a higher version, and with other names for the project's jars. */
    private static final String NEXT_VERSION =
            """
            dpkg-deb --raw-extract pd-toolkit_*.deb next
            sed -i 's/^Version: .*/Version: 999/' next/DEBIAN/control
            rm -f next/DEBIAN/md5sums
            for jar in next/usr/lib/pd-toolkit/*/lib/pd*.jar; do mv $jar ${jar%.jar}.999.jar; done
            rm pd-toolkit_*.deb
            dpkg-deb -Znone --build next pd-toolkit_999_all.deb
            """;

    /** Installs an earlier version with a jar of another name, and edits its configuration. */
    private static final String OLDER_RPM =
            """
            cat >old.spec <<'END'
            Name: pd-toolkit
            Version: 0.1
            Release: 1
            Summary: old
            License: Apache-2.0
            BuildArch: noarch
            %description
            %install
            install -Dm 644 /dev/null %{buildroot}/usr/lib/pd-toolkit/pdctl/lib/pdctl-0.1.jar
            install -Dm 644 /dev/null %{buildroot}/etc/pd-node/pd-node.toml
            %files
            /usr/lib/pd-toolkit
            %config(noreplace) /etc/pd-node/pd-node.toml
            END
            rpmbuild -bb old.spec
            rpm -i --nodeps ~/rpmbuild/RPMS/noarch/*.rpm
            echo '# edited' >/etc/pd-node/pd-node.toml
            """;

    /** Debian's rpm knows none of the installed packages, so it cannot check the dependencies. */
    private static final String DNF =
            "dnf() { rpm $([[ $1 == install ]] && echo -U || echo --erase) --nodeps \"$3\"; }\n";

    @TempDir private Path directory;

    private Guide guide;

    @BeforeEach
    void readGuide() {
        try (GuideHost host = new GuideHost(directory.resolve("host"))) {
            guide = host.guide("install.md");
        }
        guide.assertAllRan(
                PortabilityTest.ONLY_PDCTL,
                BUILD,
                DEB,
                RPM,
                ERASE,
                ARCHIVE,
                PREFIX,
                CLONE,
                NEW_JAVA,
                PURGE,
                UNINSTALL);
    }

    private String commands(String heading) {
        return String.join("", guide.blocks(heading, "sh"));
    }

    @Test
    void theDebianPackageInstallsUpgradesAndIsRemoved() throws IOException {
        try (ScratchSystem system = new ScratchSystem(directory)) {
            List<String> before = system.run(OWN_FILES).lines().toList();

            assertTrue(system.run(commands(DEB)).contains("Version: v" + Packages.VERSION));
            assertEquals(
                    "", system.run("dpkg --verify pd-toolkit | grep -v ' /usr/share/' || true"));
            assertEquals(
                    "",
                    system.run(
                            "find $(dpkg -L pd-toolkit | grep pd) -maxdepth 0 ! -type"
                                    + " l \\( ! -user root -o -perm /022 \\) 2>/dev/null || true"));
            assertEquals(
                    "",
                    system.run(
                            "systemd-analyze verify --man=no pd-node@pd1.service pd-backup.timer"));
            Packages.assertArchivesAreMapped(system.run(Packages.mainClassSources("/usr/bin")));

            system.run(
                    """
                    cp /usr/share/pd-toolkit/examples/pd[123].toml /etc/pd-node
                    # pd2 takes its name and directory from the unit.
                    sed -i -e /^name/d -e /^data-dir/d /etc/pd-node/pd2.toml
                    echo '# edited' >>/etc/pd-node/pd-node.toml
                    for n in 1 2 3; do systemctl start pd-node@pd$n; done
                    pdctl wait ready --members 3
                    pd-node stores --pd "$PD_ADDR" >stores.log 2>&1 &
                    until grep -qs 'have joined' stores.log; do kill -0 $!; sleep 0.2; done
                    """);
            Packages.assertRegions(system.run("pdctl region --jq '.regions[].peers | length'"));
            assertEquals(
                    "pd-node", system.run("stat -c %U /var/lib/pd-node/pd{1,2,3}/FORMAT | uniq"));
            String cluster = system.run("pdctl cluster --jq .id; pdctl store --jq .count");

            assertTrue(system.run(NEXT_VERSION + commands(DEB)).contains("keep the old version"));
            assertEquals(
                    "3",
                    system.run(
                            "pdctl wait ready --members 3 >/dev/null 2>&1; pdctl store"
                                    + " --jq .count"));
            system.run(
                    "systemctl stop 'pd-node@*'; systemctl start 'pd-node@*'; pdctl"
                            + " wait ready --members 3");
            assertEquals(cluster, system.run("pdctl cluster --jq .id; pdctl store --jq .count"));
            assertEquals("# edited", system.run("tail -n 1 /etc/pd-node/pd-node.toml"));
            Packages.assertArchivesAreMapped(system.run(Packages.mainClassSources("/usr/bin")));

            system.run("systemctl stop 'pd-node@*'\n" + commands(PURGE));
            assertEquals(
                    List.of(
                            "/etc/pd-node",
                            "/etc/pd-node/pd1.toml",
                            "/etc/pd-node/pd2.toml",
                            "/etc/pd-node/pd3.toml",
                            "/var/lib/pd-node"),
                    system.run(OWN_FILES).lines().filter(file -> !before.contains(file)).toList());
            system.run("test -s /var/lib/pd-node/pd1/FORMAT");
        }
    }

    @Test
    void theRpmKeepsDataAndConfigurationThroughAnUpgradeAndARemoval() throws IOException {
        try (ScratchSystem system = new ScratchSystem(directory)) {
            system.run(OLDER_RPM);
            assertTrue(system.run(DNF + commands(RPM)).contains("Version: v" + Packages.VERSION));
            assertEquals("", system.run("rpm --verify --nodeps --noconfig pd-toolkit"));
            Packages.assertArchivesAreMapped(system.run(Packages.mainClassSources("/usr/bin")));
            String start =
                    "for n in 1 2 3; do systemctl start pd-node@pd$n; done;"
                            + " pdctl wait ready --members 3";
            system.run("cp /usr/share/pd-toolkit/examples/pd[123].toml /etc/pd-node; " + start);
            String id = "pdctl member --jq .header.cluster_id";
            String cluster = system.run(id);

            assertTrue(
                    system.run("rpm --reinstall --nodeps pd-toolkit-*.rpm")
                            .contains("keep the old version"));
            assertEquals(cluster, system.run(id));
            assertEquals("# edited", system.run("cat /etc/pd-node/pd-node.toml"));
            Packages.assertArchivesAreMapped(system.run(Packages.mainClassSources("/usr/bin")));

            system.run("systemctl stop 'pd-node@*'\n" + DNF + commands(ERASE));
            assertEquals(
                    List.of(),
                    system.run(OWN_FILES).lines().filter(file -> file.startsWith("/usr")).toList());
            assertEquals("# edited", system.run("cat /etc/pd-node/pd-node.toml.rpmsave"));
            system.run(DNF + commands(RPM) + start);
            assertEquals(cluster, system.run(id));
        }
    }

    @Test
    void theArchiveInstallsUnderUsrLocalAndIsRemoved() throws IOException {
        try (ScratchSystem system = new ScratchSystem(directory)) {
            String files =
                    "find /usr/local/{bin,lib,share} ! -type d -o -name '*pd-toolkit*' |"
                            + " sort | cksum";
            String before = system.run(files);

            assertTrue(system.run(commands(ARCHIVE)).contains("Version: v" + Packages.VERSION));
            assertEquals(
                    "",
                    system.run(
                            "systemd-analyze verify --man=no pd-node@pd1.service pd-backup.timer"));
            system.run("rm /usr/local/lib/pd-toolkit/*/*.jsa\n" + commands(NEW_JAVA));
            Packages.assertArchivesAreMapped(
                    system.run(Packages.mainClassSources("/usr/local/bin")));

            system.run(guide.blocks(UNINSTALL, "sh").get(0));
            assertEquals(before, system.run(files));
        }
    }

    @Test
    void anotherPrefixServesSystemdAndSudoAndIsRemoved() throws IOException {
        try (ScratchSystem system = new ScratchSystem(directory)) {
            String files = "find /usr/local/{bin,lib,share} /opt ! -type d | sort | cksum";
            String before = system.run(files);

            // The real systemctl only edits files in a system that has not booted.
            String output = system.run("unset -f systemctl\n" + commands(PREFIX));

            assertTrue(output.contains("see '" + PREFIX + "'"), output);
            assertTrue(output.contains("Version: v" + Packages.VERSION), output);
            String units = " pd-node@pd1.service pd-backup.timer";
            system.run("command systemctl enable" + units + "; command systemctl disable" + units);
            assertEquals(
                    "", system.run("systemd-analyze verify --man=no pd-backup.service" + units));
            system.run("for name in $(ls /opt/pd/bin); do sudo -u pd-node $name --help; done");
            system.run("test -s /usr/local/share/man/man8/pd-node.8.gz");

            system.run(guide.blocks(UNINSTALL, "sh").get(1));
            assertEquals(before, system.run(files));
        }
    }

    /** Builds the last commit in a clone, so the jars of the other tests stay as they are. */
    @Test
    @Tag("long")
    void aCloneInstallsAndBuildsPackagesThatNeedNoJava() throws IOException {
        Shell shell = new Shell(directory, List.of());
        shell.run("git clone --quiet 'file://" + GuideHost.ROOT + "' 'a clone'");

        // Several of these commands build the project, and the shell's timeout is for one build.
        for (String command : (commands(CLONE) + commands(BUILD)).lines().toList()) {
            shell.run("cd 'a clone'\n" + command);
        }
        shell.run("tar -xzf 'a clone'/pd-node/dist/target/pd-toolkit-*.tar.gz");
        String depends = shell.run("dpkg-deb --field 'a clone'/pd-node/dist/target/*.deb Depends");
        shell.run("mv 'a clone'/pd-node/dist/target/*.deb runtime.deb; rm -rf 'a clone'");

        Path local = directory.resolve(".local");
        Packages.assertArchivesAreMapped(shell.run(Packages.mainClassSources(local + "/bin")));
        Packages.assertRunsACluster(shell, local, Ports.free(22));

        assertTrue(depends.startsWith("libc6"), depends);
        Path broken = Files.createDirectory(directory.resolve("no-java"));
        Files.createSymbolicLink(broken.resolve("java"), Path.of("/bin/false"));
        Shell noJava =
                new Shell(
                        directory,
                        List.of("env", "-u", "JAVA_HOME", "PATH=" + broken + ":/usr/bin:/bin"));
        noJava.run("rm -r .local/state; pd-toolkit-*/install --prefix ~/.local");
        Packages.assertArchivesAreMapped(noJava.run(Packages.mainClassSources(local + "/bin")));
        Packages.assertRunsACluster(noJava, local, Ports.free(22));
        Packages.assertPassesLintian(shell, directory.resolve("runtime.deb"));
    }
}
