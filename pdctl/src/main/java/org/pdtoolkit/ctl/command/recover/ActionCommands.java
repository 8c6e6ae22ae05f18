package org.pdtoolkit.ctl.command.recover;

import static org.pdtoolkit.ctl.cli.ShellCommands.quoted;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.CredentialFiles;
import org.pdtoolkit.ctl.client.Credentials;
import org.pdtoolkit.ctl.model.ServerProgram;

/**
 * Turns actions into shell commands.
 *
 * @param pdctl returns the pdctl command for fixed words, with the user's connection flags
 * @param login the etcd user
 * @param program the program that the members run
 */
public record ActionCommands(
        UnaryOperator<String> pdctl, Credentials login, ServerProgram program) {
    /** Commands without connection flags and without an etcd user. */
    public static final ActionCommands PLAIN =
            new ActionCommands(words -> "pdctl " + words, Credentials.NONE, ServerProgram.PD_NODE);

    private static final String FORCE = "PD_NODE_FORCE_NEW_CLUSTER";

    List<String> of(Action action) {
        return program == ServerProgram.PD_SERVER
                ? PdServerCommands.of(action, pdctl).orElseGet(() -> forPdNode(action))
                : forPdNode(action);
    }

    private List<String> forPdNode(Action action) {
        if (action instanceof Action.Start start) {
            return List.of(systemctl(start.unit(), start.enable() ? "enable --now" : "start"));
        } else if (action instanceof Action.Stop stop) {
            return List.of(systemctl(stop.unit(), "disable --now"));
        } else if (action instanceof Action.ReadLog log) {
            return List.of(on(log.unit(), "sudo journalctl -n 20 -u " + service(log.unit())));
        } else if (action instanceof Action.ListUnits list) {
            return List.of(ShellCommands.ssh(list.host(), "systemctl status \"pd-node@*\""));
        } else if (action instanceof Action.Inspect inspect) {
            String command = "sudo -u pd-node pd-node storage inspect %s --format json";
            Unit unit = inspect.unit();
            return List.of(
                    on(unit, command.formatted(data(unit, ""))) + " > " + quoted(inspect.file()));
        } else if (action instanceof Action.SetAside aside) {
            return List.of(setAside(aside.unit(), aside.tag()));
        } else if (action instanceof Action.Force force) {
            return force(force.unit(), force.tag());
        } else if (action instanceof Action.Repair repair) {
            return List.of(clearForce(repair.unit()), repair(repair));
        } else if (action instanceof Action.Save save) {
            String command = pdctlAt(List.of(save.endpoint()), save.words());
            return List.of(command + " " + quoted(save.file()));
        } else if (action instanceof Action.CheckBackup backup) {
            return List.of("pd-node snapshot status " + quoted(backup.file()));
        } else if (action instanceof Action.Restore restore) {
            return restore(restore);
        } else if (action instanceof Action.RemoveMember remove) {
            return List.of(pdctl.apply("member delete id") + " " + quoted(remove.id()));
        } else if (action instanceof Action.Promote promote) {
            return List.of(pdctl.apply("member promote") + " " + quoted(promote.unit().name()));
        } else if (action instanceof Action.UpdateUrls update) {
            return List.of(pdctlAt(update.endpoints(), "member update --all"));
        } else if (action instanceof Action.ListStores stores) {
            return List.of(pdctlAt(stores.endpoints(), "store"));
        }
        return List.of(pdctl.apply("recover") + ((Action.Rerun) action).options().flags());
    }

    /** Returns a pdctl command with the user's connection flags, but with other addresses. */
    private String pdctlAt(List<String> endpoints, String words) {
        return ShellCommands.redirected(pdctl.apply(words), words, endpoints);
    }

    private static String on(Unit unit, String script) {
        return unit.host().isEmpty() ? script : ShellCommands.ssh(unit.host(), script);
    }

    private static String service(Unit unit) {
        return quoted("pd-node@" + unit.name());
    }

    private static String data(Unit unit, String suffix) {
        return quoted("/var/lib/pd-node/" + unit.name() + suffix);
    }

    private static String etc(Unit unit, String extension) {
        return quoted("/etc/pd-node/" + unit.name() + extension);
    }

    private static String systemctl(Unit unit, String verb) {
        return on(unit, "sudo systemctl " + verb + " " + service(unit));
    }

    /**
     * Moves the content, because the directory may be a mount point. The target gets its final name
     * last, so an interrupted move continues and a finished one is not repeated.
     */
    private static String setAside(Unit unit, String tag) {
        String script =
                "sudo test -e %2$s || { sudo mkdir -p -m 700 %3$s && { sudo test ! -e %1$s ||"
                        + " sudo find %1$s/ -mindepth 1 -maxdepth 1 ! -name lost+found"
                        + " -exec mv --backup=numbered -t %3$s {} +; } && sudo mv %3$s %2$s; }";
        String target = ".before-" + tag;
        return on(
                unit,
                script.formatted(data(unit, ""), data(unit, target), data(unit, target + ".part")));
    }

    /**
     * The stamp file keeps a second run from removing the members that have rejoined since. The
     * marker of an earlier recovery is removed, because it would disable the setting.
     */
    private static List<String> force(Unit unit, String tag) {
        String script =
                "sudo test -e %1$s || { sudo rm -f %2$s && echo %3$s=true | sudo tee -a %4$s &&"
                        + " sudo systemctl restart %5$s && sudo touch %1$s; }";
        return List.of(
                on(
                        unit,
                        script.formatted(
                                data(unit, ".forced-" + tag),
                                data(unit, "/force-new-cluster.done"),
                                FORCE,
                                etc(unit, ".env"),
                                service(unit))),
                clearForce(unit));
    }

    /** Removes the setting, which an interrupted recovery may have left and new data would obey. */
    private static String clearForce(Unit unit) {
        String script = "sudo test ! -e %1$s || sudo sed -i /^PD_NODE_FORCE_NEW/d %1$s";
        return on(unit, script.formatted(etc(unit, ".env")));
    }

    private String repair(Action.Repair action) {
        Unit unit = action.unit();
        String endpoints = quoted(String.join(",", action.endpoints()));
        String repair =
                "sudo -u pd-node pd-node storage repair %s --config %s --endpoints %s"
                        .formatted(data(unit, ""), etc(unit, ".toml"), endpoints);
        String input = "";
        if (!login.user().isEmpty()) {
            repair += " --user " + quoted(login.user()) + " --password-file -";
            String file = login.passwordFile();
            input =
                    file.isEmpty() || CredentialFiles.isDescriptor(file)
                            ? ""
                            : " < " + quoted(file);
        }
        return on(unit, repair) + input;
    }

    private static List<String> restore(Action.Restore action) {
        Unit unit = action.unit();
        List<String> members = new ArrayList<>();
        action.members().forEach((name, urls) -> urls.forEach(u -> members.add(name + "=" + u)));
        String peerUrls = String.join(",", action.members().get(unit.name()));
        String restore =
                String.join(
                        " ",
                        "sudo pd-node snapshot restore -",
                        "--config " + etc(unit, ".toml"),
                        "--name " + quoted(unit.name()),
                        "--data-dir " + data(unit, ""),
                        "--advertise-peer-urls " + quoted(peerUrls),
                        "--initial-cluster " + quoted(String.join(",", members)),
                        "--initial-cluster-token " + action.token());
        return List.of(
                clearForce(unit),
                on(unit, restore) + " < " + quoted(action.file()),
                on(unit, "sudo chown -R pd-node: " + data(unit, "")));
    }
}
