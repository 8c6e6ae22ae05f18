package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A throwaway copy of this machine, in which packages can be installed as root.
 *
 * <p>Its root directory is an overlay that keeps all changes in memory and hides the checkout. It
 * has its own processes and its own network, with the members' addresses on loopback. {@code
 * systemctl} is the stand-in of {@link GuideHost}, and runs the installed units as their user.
 */
final class ScratchSystem implements AutoCloseable {
    private static final String BOOT =
            """
            set -e
            cd "$1"
            mount -t tmpfs scratch .
            cd "$1"
            mkdir upper work root
            mount -t overlay scratch -o lowerdir=/,upperdir=upper,workdir=work root
            mount -t proc proc root/proc
            mount --rbind /dev root/dev
            mount -t tmpfs run root/run
            [ ! -d "root$2" ] || mount -t tmpfs checkout "root$2"
            mkdir -p root/downloads root/stand-ins/run
            cp "${@:3}" root/downloads
            ip link set lo up
            for n in 1 2 3; do ip address add 10.0.1.1$n/32 dev lo; done
            echo booted
            read -r _
            """;

    /** Succeeds if this machine allows the namespaces and mounts of {@link #BOOT}. */
    private static final String PROBE =
            """
            unshare --mount --net --pid --fork bash -ec 'mount -t tmpfs probe /tmp; cd /tmp
                mkdir upper work root
                mount -t overlay probe -o lowerdir=/,upperdir=upper,workdir=work root
                mount -t proc proc root/proc'
            """;

    private static final String SESSION =
            """
            cd /downloads
            unset JAVA_HOME TMPDIR
            export PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
            export PD_ADDR=http://10.0.1.11:2379,http://10.0.1.12:2379,http://10.0.1.13:2379
            sudo() { if [[ $1 == -u ]]; then runuser -u "$2" -- "${@:3}"; else "$@"; fi; }
            systemctl() {
                GUIDE_HOST=/stand-ins GUIDE_UNITS=/usr/lib/systemd/system runuser -u \\
                    "$(sed -n 's/^User=//p' /usr/lib/systemd/system/pd-node@.service)" -- \\
                    python3 /stand-ins/systemctl "$@"
            }
            """;

    /**
     * Makes the JDK of the tests the system's Java, as Temurin's package would. Debian 12 has no
     * package of a Java that is new enough.
     */
    private static final String JAVA_PACKAGE =
            """
            mkdir -p /tmp/jdk/DEBIAN
            cat >/tmp/jdk/DEBIAN/control <<'END'
            Package: temurin-25-jdk
            Version: 25
            Architecture: all
            Maintainer: tests
            Description: stands for the JDK of the tests
            END
            dpkg-deb --build /tmp/jdk /tmp/jdk.deb
            dpkg -s temurin-25-jdk >/dev/null 2>&1 || dpkg --install /tmp/jdk.deb
            update-alternatives --install /usr/bin/java java '%1$s/bin/java' 1
            update-alternatives --set java '%1$s/bin/java'
            """;

    private final Process holder;
    private final Shell shell;

    ScratchSystem(Path directory) throws IOException {
        Shell outside = new Shell(directory, List.of());
        assumeTrue(
                outside.succeeds("type apt-get systemd-sysusers python3 ip; test -x /usr/bin/java"),
                "needs Debian with its Java, systemd, python3 and iproute2");
        assumeTrue(
                outside.succeeds(PROBE), "needs overlayfs and the privilege to create namespaces");
        Path scratch = Files.createDirectory(directory.resolve("scratch"));
        holder =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--net",
                                "--pid",
                                "--fork",
                                "--kill-child",
                                "bash",
                                "-c",
                                BOOT,
                                "boot",
                                scratch.toString(),
                                GuideHost.ROOT.toString(),
                                Packages.archive().toString(),
                                Packages.deb().toString(),
                                Packages.rpm().toString())
                        .redirectErrorStream(true)
                        .start();
        assertEquals("booted", holder.inputReader().readLine());
        String init = Long.toString(holder.children().findFirst().orElseThrow().pid());
        shell =
                new Shell(
                        directory,
                        List.of(
                                "nsenter",
                                "--target",
                                init,
                                "--mount",
                                "--net",
                                "--pid",
                                "chroot",
                                scratch + "/root"));
        try (InputStream script = GuideHost.class.getResourceAsStream("systemctl")) {
            String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            run("cat >/stand-ins/systemctl <<'END'\n" + text + "END");
        }
        run("touch /stand-ins/folders; chmod -R a+rwX /stand-ins");
        run(JAVA_PACKAGE.formatted(System.getProperty("java.home")));
    }

    /** Runs a Bash script as root, in the directory with the packages, and returns its output. */
    String run(String script) {
        return shell.run(SESSION + script);
    }

    /** Kills all processes of the system and discards its files. */
    @Override
    public void close() {
        holder.destroyForcibly().onExit().join();
    }
}
