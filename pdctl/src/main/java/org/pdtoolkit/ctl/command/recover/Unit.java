package org.pdtoolkit.ctl.command.recover;

import static org.pdtoolkit.ctl.cli.ShellCommands.quoted;

import java.util.List;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Credentials;

/**
 * The commands for a member that is installed as the systemd unit {@code pd-node@NAME}.
 *
 * @param host the host for ssh; if empty, the commands must be run on the member's host
 */
record Unit(String name, String host) {
    private static final String FORCE = "PD_NODE_FORCE_NEW_CLUSTER";

    private String on(String script) {
        return host.isEmpty() ? script : ShellCommands.ssh(host, script);
    }

    private String data(String suffix) {
        return quoted("/var/lib/pd-node/" + name + suffix);
    }

    private String etc(String extension) {
        return quoted("/etc/pd-node/" + name + extension);
    }

    String systemctl(String verb) {
        return on("sudo systemctl " + verb + " " + quoted("pd-node@" + name));
    }

    String journal() {
        return on("sudo journalctl -n 20 -u " + quoted("pd-node@" + name));
    }

    /** Returns the command that writes the state of the stopped member's directory to a file. */
    String inspect(String file) {
        return on("sudo -u pd-node pd-node storage inspect " + data("") + " --format json")
                + " > "
                + quoted(file);
    }

    /** Returns the commands for one start with force-new-cluster. */
    List<String> forceNewCluster() {
        return List.of(
                // The marker of an earlier recovery would disable the setting.
                on("sudo rm -f " + data("/force-new-cluster.done")),
                on("echo " + FORCE + "=true | sudo tee -a " + etc(".env")),
                systemctl("restart"),
                on("sudo sed -i /^" + FORCE + "=/d " + etc(".env")));
    }

    /** Returns the commands that replace the member's data and start it. */
    List<String> repair(String endpoints, Credentials login) {
        String repair =
                "sudo -u pd-node pd-node storage repair %s --config %s --endpoints %s"
                        .formatted(data(""), etc(".toml"), quoted(endpoints));
        String input = "";
        if (!login.user().isEmpty()) {
            repair += " --user " + quoted(login.user()) + " --password-file -";
            input = login.passwordFile().isEmpty() ? "" : " < " + quoted(login.passwordFile());
        }
        return List.of(systemctl("stop"), on(repair) + input, systemctl("enable --now"));
    }

    /** Returns the commands that build the data directory from a snapshot on the user's machine. */
    List<String> restore(String snapshot, String peerUrls, String initialCluster, String token) {
        String restore =
                String.join(
                        " ",
                        "sudo pd-node snapshot restore restore.snapshot --name " + quoted(name),
                        "--data-dir " + data(""),
                        "--advertise-peer-urls " + quoted(peerUrls),
                        "--initial-cluster " + quoted(initialCluster),
                        "--initial-cluster-token " + token);
        return List.of(
                on("umask 077 && cat > restore.snapshot") + " < " + quoted(snapshot),
                on(
                        "sudo test ! -e %1$s || sudo mv %1$s %2$s"
                                .formatted(data(""), data(".before-" + token))),
                on(restore),
                on("sudo chown -R pd-node: " + data("") + " && rm restore.snapshot"));
    }
}
