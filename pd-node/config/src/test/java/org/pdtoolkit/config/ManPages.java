package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.ValueForm;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.config.ConfigKey.Group;

/**
 * Generates {@code pd-node(8)}, {@code pd-node.conf(5)} and the example file from the {@link
 * ConfigSchema}, so that they always match the code. The pages use man(7) macros.
 */
final class ManPages {
    private static final int SOURCE_WIDTH = 78;

    private final StringBuilder page = new StringBuilder();

    private ManPages() {}

    /** Returns the source of {@code pd-node(8)}. */
    static String command() {
        ManPages page = new ManPages();
        page.title("PD-NODE", 8, "pd-toolkit server");
        page.section("NAME");
        page.line("pd-node \\- one member of a Placement Driver cluster");
        page.section("SYNOPSIS");
        page.line(".B pd-node");
        page.line("[\\fIflags\\fR]");
        page.section("DESCRIPTION");
        page.text(
                "pd-node is a Placement Driver for TiKV. It serves timestamps and"
                        + " ids, tracks stores and regions, and schedules replicas. It includes"
                        + " a Raft-replicated key-value store with the etcd v3 API, and accepts"
                        + " the flags of both pd-server and etcd.");
        page.text(
                "Every flag is also an environment variable and a key in the"
                        + " \\fB\\-\\-config\\fR file; see \\fBpd-node.conf\\fR(5). A flag"
                        + " overrides the environment, which overrides the file. The"
                        + " configuration is validated before the data directory is touched,"
                        + " and all problems are reported together.");
        page.text(
                "A data directory of pd-server or etcd is refused. pd-node keeps"
                        + " text files under member/ in its own data directory, so that those"
                        + " programs exit on it before they change anything.");
        page.section("OPTIONS");
        for (Group group : Group.values()) {
            page.line(".SS " + group.title());
            ConfigSchema.options().stream().filter(r -> r.group() == group).forEach(page::flag);
        }
        page.line(".SS Other");
        page.item("\\fB\\-V\\fR, \\fB\\-\\-version", "Print the version and exit.");
        page.item("\\fB\\-h\\fR, \\fB\\-\\-help", "Print the flags and exit.");
        page.line(".SS Accepted for etcd's command lines");
        page.text("Ignored with a warning:");
        page.text(flags(UnimplementedOptions.Effect.IGNORED));
        page.text(
                "Refused unless empty, off or at etcd's default, because ignoring them would be"
                        + " less secure than etcd; automatic TLS only if a URL is https:");
        page.text(flags(UnimplementedOptions.Effect.REFUSED));
        page.text("Each may have the prefix \\fB\\-\\-experimental\\-\\fR, as in etcd" + " 3.5.");
        page.commandRest();
        page.commandExamples();
        return page.page.toString();
    }

    private void commandRest() {
        section("ENVIRONMENT");
        item(
                "\\fBPD_NODE_\\fR\\fINAME",
                "Sets any flag. NAME is the flag in upper case with underscores, as"
                        + " in PD_NODE_CLIENT_URLS.");
        item(
                "\\fBETCD_\\fR\\fINAME",
                "Sets a flag by etcd's name, as printed by \\fBetcdctl member"
                        + " add\\fR: for example, ETCD_INITIAL_CLUSTER. Overrides the file, but"
                        + " not PD_NODE_\\fINAME\\fR.");
        item(
                "\\fBPD_NODE_DEFAULT_NAME\\fR, \\fBPD_NODE_DEFAULT_DATA_DIR",
                "Replace the defaults of name and data-dir; the systemd unit sets them. The"
                        + " variables above override the file, with a warning; these do not."
                        + " For the file /etc/pd-node/NAME.toml, \\fB\\-\\-config\\-check\\fR"
                        + " uses the unit's values and /etc/pd-node/NAME.env.");
        launcherVariables();
        item("\\fBJOURNAL_STREAM", "Set by systemd. Log lines then start with a syslog priority.");
        item(
                "\\fBNOTIFY_SOCKET\\fR, \\fBWATCHDOG_USEC",
                "Set by systemd. pd-node then sends READY, STATUS and WATCHDOG"
                        + " notifications.");
        section("SIGNALS");
        item("\\fBSIGTERM\\fR, \\fBSIGINT", "Stop serving, give up leadership, and exit with 0.");
        item(
                "\\fBSIGHUP",
                "Under systemd, reload the configuration. The log level and the roles change"
                        + " immediately, and the log lists the keys that need a restart."
                        + " Renewed certificates need no signal. Outside systemd, the same as"
                        + " SIGTERM; use \\fBpdctl member reload\\fR there.");
        section("FILES");
        text(
                "\\fIscripts/systemd/pd-node@.service\\fR is a systemd unit. The"
                        + " guides in \\fIpd-node/docs\\fR cover bootstrap and membership"
                        + " (CLUSTERING.md), SYSTEMD.md, PROXY.md, MONITORING.md and"
                        + " STORAGE.md; guides/ has the procedures, such as tls.md.");
        section("EXIT STATUS");
        status(
                0,
                "Stopped by a signal, or \\-\\-help, \\-\\-version or"
                        + " \\-\\-config\\-check succeeded.");
        status(
                1,
                "Startup failed or a fatal error occurred. The end of the log gives"
                        + " the cause.");
        status(
                2,
                "The configuration is invalid. Nothing was started. Under systemd, also a failed"
                        + " start that a restart cannot fix, such as a wrong permission, damaged"
                        + " data or invalid JVM options.");
        status(10, "The configuration uses an unsupported feature. Nothing was started.");
        status(
                11,
                "This member was removed from its cluster. Its data cannot be reused;"
                        + " \\fBpd-node storage repair\\fR adds it again as a new member.");
    }

    private void launcherVariables() {
        item(
                "\\fBPD_NODE_HEAP",
                "The largest heap, such as 4GiB or 512MiB. By default the heap may grow to half"
                        + " the memory of the machine or container, up to about 30 GiB; set it"
                        + " where several members or other services share a machine.");
        item(
                "\\fBPD_NODE_JAVA_OPTS",
                "Replaces the JVM's heap and collector flags of \\fBscripts/pd-node\\fR."
                        + " A heap size in it overrides \\fBPD_NODE_HEAP\\fR.");
        item(
                "\\fBPD_NODE_PLUGIN_DIR",
                "The directory with the jars of further storage backends and their libraries."
                        + " Default: lib/pd-toolkit/plugins under the installation prefix.");
        item(
                "\\fBPD_NODE_CLASS_PATH",
                "Further jars for the class path, separated by colons. They may have storage"
                        + " backends.");
        item(
                "\\fBJAVA_HOME",
                "The JDK to use, 25 or later. Default: the packaged runtime if there is one,"
                        + " otherwise the java on the PATH.");
    }

    private void commandExamples() {
        section("EXAMPLES");
        text("A single member, with its data in ./default.pd1:");
        example("pd-node --name pd1");
        text("The first of three members:");
        example(
                "pd-node --name pd1 --data-dir /var/lib/pd-node/pd1 \\",
                "  --client-urls http://10.0.1.11:2379 --peer-urls http://10.0.1.11:2380 \\",
                "  --initial-cluster pd1=http://10.0.1.11:2380,pd2=http://10.0.1.12:2380,"
                        + "pd3=http://10.0.1.13:2380");
        text("With etcd's flag names:");
        example(
                "pd-node --name infra0 --listen-client-urls http://127.0.0.1:2379 \\",
                "  --advertise-client-urls http://127.0.0.1:2379");
        text(
                "One of three initial members that use a running cluster for"
                        + " discovery. Each needs its own name, data directory and URLs:");
        example(
                "etcdctl --endpoints 10.0.0.1:2379 put /_etcd/registry/blue/_config/size 3",
                "pd-node --name pd1 --discovery-endpoints 10.0.0.1:2379 --discovery-token blue \\",
                "  --client-urls http://10.0.1.11:2379 --peer-urls http://10.0.1.11:2380");
        section("SEE ALSO");
        line(".BR pd-node\\-certs (8),");
        line(".BR pd-node\\-snapshot (8),");
        line(".BR pd-node\\-storage (8),");
        line(".BR pd-node\\-stores (8),");
        line(".BR pd-node.conf (5),");
        line(".BR pdctl (1)");
    }

    /** Returns the source of {@code pd-node.conf(5)}. */
    static String file() {
        ManPages page = new ManPages();
        page.title("PD-NODE.CONF", 5, "pd-toolkit server");
        page.section("NAME");
        page.line("pd-node.conf \\- configuration of pd-node");
        page.section("DESCRIPTION");
        page.text(
                "\\fBpd-node --config\\fR \\fIFILE\\fR reads a UTF-8 file of at"
                        + " most 1 MiB. It accepts the files of pd-server and of etcd. Every key"
                        + " can also be written at the top level under its flag name. An empty"
                        + " string leaves a key unset. Paths are relative to the working"
                        + " directory. Flags and environment variables override the file, but an"
                        + " empty one that would turn off a CA, an allowed name or a role"
                        + " is an error.");
        page.text(
                "The file is YAML if its name ends in .yml, .yaml or .json, or if it begins like"
                        + " YAML or JSON, as with \"name: pd1\". Otherwise it is TOML. It is read"
                        + " whole or refused: it must be one mapping, without two values for a"
                        + " key, a value in place of a section, or the reverse. In YAML, as in"
                        + " etcd, a number means nanoseconds for corrupt-check-time,"
                        + " watch-progress-notify-interval, the grpc-keepalive keys and the times"
                        + " in discovery-config.");
        page.text(
                "Write durations as 500ms, 3s or 1m30s, and sizes as 1572864, 512KiB or"
                        + " 8GiB; KB, MB and GB are powers of 1024. Write a list as a"
                        + " comma-separated string or as an array.");
        page.text(
                "As in pd-server, 0 selects the default of lease, tick-interval,"
                        + " election-interval, leader-priority-check-interval, tso-save-interval,"
                        + " tso-update-physical-interval and log.file.max-size.");
        page.section("KEYS");
        for (Group group : Group.values()) {
            List<ConfigKey<?>> rows =
                    ConfigSchema.options().stream()
                            .filter(r -> r.group() == group && !r.fileKeys().isEmpty())
                            .toList();
            if (!rows.isEmpty()) {
                page.line(".SS " + group.title());
                rows.forEach(page::key);
            }
        }
        page.clusterSettings();
        page.section("PD-SERVER'S OTHER KEYS");
        page.text("These keys are ignored with a warning:");
        UnimplementedOptions.pdTables()
                .forEach((table, keys) -> {
                    page.item(
                            table.isEmpty() ? "top level" : "[" + escape(table) + "]",
                            keys.contains("*") ? "any key" : escape(String.join(", ", keys)));
                });
        page.text(
                "Encryption at rest is not supported:"
                        + " security.encryption.data\\-encryption\\-method is rejected unless it"
                        + " is empty or plaintext. Unknown keys are ignored with a warning,"
                        + " except those under [security] and those that resemble a CA, an"
                        + " allowed name or a role, which are errors. The exact name of such a key"
                        + " is an error in any table to which it does not belong.");
        page.section("EXAMPLE");
        page.text(
                "The packages install /etc/pd-node/pd-node.toml, which lists every key"
                        + " with its default.");
        page.section("SEE ALSO");
        page.line(".BR pd-node (8)");
        return page.page.toString();
    }

    private void clusterSettings() {
        section("CLUSTER SETTINGS");
        text(
                "The keys below are replicated. Their initial values, including the"
                        + " default placement rule, come from the PD leader's file, so use the"
                        + " same values on all members. After the cluster is bootstrapped, or"
                        + " after a setting is changed with \\fBpdctl config set\\fR, the stored"
                        + " values override the file, and each start logs the keys that differ."
                        + " The first leader stores [controller].");
        text(
                "The same ranges apply to the file and to the API. An invalid value fails"
                        + " \\fB\\-\\-config\\-check\\fR and the first start; a member that already"
                        + " has data logs a warning and starts. If a stored value is invalid, the"
                        + " nearest valid value or the default applies and \\fBpdctl doctor\\fR"
                        + " reports it until it is set again. If the stored record is damaged,"
                        + " scheduling stops until max\\-replicas is set again.");
        text(
                escape(
                        "As in PD, the file lists schedulers-v2 as"
                                + " [[schedule.schedulers]] tables with type, args and disable,"
                                + " and uses arrays for lists. store-balance-rate sets"
                                + " default-store-limit, and disable-X sets enable-X. 0 means"
                                + " the default for max-replicas, the two space ratios,"
                                + " max-gap-reset-ts, max-store-down-time and the intervals in"
                                + " [schedule]."));
        text(
                escape(
                        "Stored and shown, but without effect: [micro-service]; in [pd-server]"
                                + " use-region-storage, runtime-services, metric-storage,"
                                + " dashboard-address, block-safe-point-v1 and the keys for Go's"
                                + " garbage collector and memory limit; "
                                + "enable-placement-rules-cache"
                                + " and the two enable-heartbeat keys."));
        for (ConfigTable.Row<?> row : ConfigTable.rows()) {
            if (ScheduleRows.DEPRECATED.contains(row)) {
                continue;
            }
            Object json = row.defaultJson();
            boolean scalar =
                    !(json == null || json instanceof List<?> || json instanceof Map<?, ?>);
            String byDefault = scalar ? " Default: " + ValueRange.shown(json) + "." : "";
            String values = " Accepts " + row.range().description() + "." + byDefault;
            boolean quoted = row.type().form() == ValueForm.SWITCH;
            item(
                    "\\fB" + escape(row.path()),
                    escape(row.help() + (quoted ? values.replace("\"", "") : values)));
        }
    }

    /** Returns an example file that lists every key with its default, commented out. */
    static String example() {
        Map<String, List<String>> tables = new LinkedHashMap<>();
        tables.put("", new ArrayList<>());
        for (ConfigKey<?> row : ConfigSchema.options()) {
            if (row.fileKeys().isEmpty()) {
                continue;
            }
            String key = row.fileKeys().get(0);
            int dot = key.lastIndexOf('.');
            List<String> lines =
                    tables.computeIfAbsent(
                            key.substring(0, Math.max(0, dot)), table -> new ArrayList<>());
            boolean number =
                    ConfigDuration.isWholeNumber(row.defaultText())
                            && !row.placeholder().equals("DURATION");
            // Show a derived default only if it is a template with a <placeholder>. A default
            // described in prose is not a valid value, so leave it out.
            boolean isValue = row.defaultText().isEmpty() && row.shownDefault().contains("<");
            String text = isValue ? row.shownDefault() : row.defaultText();
            String value = row.isSwitch() || number ? text : "\"" + text + "\"";
            wrap(row.doc(), SOURCE_WIDTH - 2).forEach(line -> lines.add("# " + line));
            lines.add("# " + key.substring(dot + 1) + " = " + value);
        }
        StringBuilder text = new StringBuilder();
        text.append("# Keys of pd-node with their defaults; see pd-node.conf(5).\n");
        text.append(
                "# PD's tables, such as [replication] and [schedule], may be added: they are\n");
        text.append("# the initial settings of a new cluster.\n");
        tables.forEach((table, lines) -> {
            text.append('\n').append(table.isEmpty() ? "" : "[" + table + "]\n");
            lines.forEach(line -> text.append(line).append('\n'));
        });
        return text.toString();
    }

    private void key(ConfigKey<?> row) {
        String bounds = row.bounds().isEmpty() ? "" : " Accepts " + row.bounds() + ".";
        item(
                "\\fB" + escape(row.fileKeys().get(0)) + "\\fR = \\fI" + escape(row.placeholder()),
                escape(row.doc() + bounds + defaultSentence(row)),
                "Flag \\fB\\-\\-"
                        + escape(row.name())
                        + "\\fR, variable \\fB"
                        + row.environmentName()
                        + "\\fR; takes effect "
                        + (row.reloadable()
                                ? "on reload, without a restart."
                                : "at the next start."));
    }

    private void flag(ConfigKey<?> row) {
        String letter = row.letter() == 0 ? "" : "\\fB\\-" + row.letter() + "\\fR, ";
        String value =
                row.isSwitch() ? "[=\\fItrue|false\\fR]" : " \\fI" + escape(row.placeholder());
        String aliases =
                row.aliases().isEmpty()
                        ? ""
                        : " Also "
                                + row.aliases().stream()
                                        .map(alias -> "--" + alias)
                                        .collect(Collectors.joining(", "))
                                + ".";
        item(
                letter + "\\fB\\-\\-" + escape(row.name()) + "\\fR" + value,
                escape(row.doc() + defaultSentence(row) + aliases));
    }

    private static String defaultSentence(ConfigKey<?> row) {
        return row.shownDefault().isEmpty() ? "" : " Default: " + row.shownDefault() + ".";
    }

    private static String flags(UnimplementedOptions.Effect effect) {
        return UnimplementedOptions.etcdFlags().stream()
                .filter(flag -> UnimplementedOptions.ofEtcdFlag(flag).orElseThrow() == effect)
                .map(flag -> escape("--" + flag))
                .collect(Collectors.joining(", "));
    }

    private void title(String name, int section, String book) {
        line(".\\\" Generated from ConfigSchema; a test compares. Do not edit.");
        line(".TH " + name + " " + section + " \"2026-11-21\" \"pd-toolkit\" \"" + book + "\"");
        line(".nh");
        line(".ad l");
    }

    private void section(String title) {
        line(".SH " + title);
    }

    private void item(String tag, String... paragraphs) {
        line(".TP");
        line(tag + "\\fR");
        for (int i = 0; i < paragraphs.length; i++) {
            if (i > 0) {
                line(".IP");
            }
            wrap(paragraphs[i], SOURCE_WIDTH).forEach(this::line);
        }
    }

    private void status(int code, String meaning) {
        item("\\fB" + code, meaning);
    }

    private void text(String text) {
        paragraph();
        wrap(text, SOURCE_WIDTH).forEach(this::line);
    }

    /** Wraps text into lines. No line starts with a period, which roff would read as a request. */
    private static List<String> wrap(String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ")) {
            boolean full = line.length() + 1 + word.length() > width;
            if (line.length() > 0 && full && !word.startsWith(".")) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }

    /** Starts a paragraph, except directly after a heading, which already starts one. */
    private void paragraph() {
        if (!page.substring(page.lastIndexOf("\n", page.length() - 2) + 1).startsWith(".S")) {
            line(".PP");
        }
    }

    private void example(String... lines) {
        paragraph();
        line(".RS 4");
        line(".nf");
        for (String text : lines) {
            line(text.isEmpty() ? "\\&" : escape(text).replaceAll("^([.'])", "\\\\&$1"));
        }
        line(".fi");
        line(".RE");
    }

    private void line(String text) {
        page.append(text).append('\n');
    }

    private static String escape(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }
}
