package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a file is read whole or refused. In the contents, a semicolon ends a line. */
class ConfigFileTest {
    @TempDir private Path folder;

    private String write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content.replace(';', '\n')).toString();
    }

    private static ConfigSources sources(Map<String, String> environment, String... flags) {
        return new ConfigSources(CommandLineReader.read(flags), environment);
    }

    private ConfigSources read(String name, String content) throws IOException {
        return sources(Map.of(), "--config", write(name, content));
    }

    private static void assertValue(ConfigSources read, String flag, String expected) {
        assertEquals(List.of(), read.problems());
        assertEquals(List.of(), read.warnings());
        ConfigKey<?> option = ConfigSchema.byFlag(flag).orElseThrow();
        String text = read.value(option).text();
        assertTrue(!ConfigLayer.differ(option, expected, text), flag + " is " + text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"config", "etcd.conf", "E.YML", "e.json", "pd1.toml", "e.yml.bak"})
    void yamlWorksUnderAnyName(String name) throws IOException {
        for (String content :
                List.of(
                        "name: a;data-dir: /d",
                        "\uFEFF# data-dir = \"x\"\r;\r;name: a\r;data-dir: /d\r;",
                        "---;name: a;data-dir: /d;...;",
                        "%YAML 1.1;---;name: a;data-dir: /d;---;# nothing;",
                        "  'name' : a;  \"data-dir\": /d",
                        "name: a;data-dir: /d;name: a",
                        "name:;data-dir: /d;name: a",
                        "{;\t\"name\": \"a\",;\t\"data-dir\": \"/d\";}",
                        "{\"name\":\"a\",;\"data-dir\":\"/d\"};")) {
            ConfigSources read = read(name, content);
            assertValue(read, "name", "a");
            assertValue(read, "data-dir", "/d");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"name = \"a: b\"", "# x: y;\"name\" = 'a: b'", "name='a: b';[log]"})
    void tomlWithColonsStaysToml(String content) throws IOException {
        assertValue(read("config", content), "name", "a: b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nothing;", "---;", "{}"})
    void aFileMayBeEmpty(String content) throws IOException {
        assertValue(read("config", content), "log-level", "info");
        assertValue(read("e.yml", content), "log-level", "info");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"//\": \"a\", \"//\": \"b\"}", "[storage];reserve-space = '1GB'"})
    void whatSetsNoOptionIsOnlyWarnedOf(String content) throws IOException {
        ConfigSources read = read("config", content);
        assertEquals(List.of(), read.problems());
        assertEquals(1, read.warnings().size());
    }

    @Test
    void everyWayToNameTheFileReadsItAlike() throws IOException {
        String file = write("config", "name: a");
        assertValue(sources(Map.of(), "--config-file=" + file), "name", "a");
        assertValue(sources(Map.of("PD_NODE_CONFIG", file)), "name", "a");
        assertValue(sources(Map.of("ETCD_CONFIG_FILE", file)), "name", "a");
    }

    @Test
    void anAliasStandsForItsValue() throws IOException {
        ConfigSources read =
                read(
                        "config",
                        "name: &n a;initial-cluster-token: *n;"
                                + "client-transport-security: &tls;  cert-file: /c;  key-file: /x;"
                                + "peer-transport-security:;  <<: *tls;  key-file: /k");
        assertValue(read, "initial-cluster-token", "a");
        assertValue(read, "peer-cert-file", "/c");
        assertValue(read, "peer-key-file", "/k");

        ConfigSources nested =
                read(
                        "config",
                        "data-dir: &d /d;client-transport-security: &tls;  cert-file: *d;"
                                + "  key-file: &k /k;peer-transport-security: *tls;name: *k");
        assertValue(nested, "peer-cert-file", "/d");
        assertValue(nested, "peer-key-file", "/k");
        assertValue(nested, "name", "/k");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    e.yml  | name:a;data-dir: /d | space after each earlier colon
                    config | name:a;data-dir: /d | line 2 is not valid YAML
                    e.yml  | name:a | space after the colon
                    e.yml  | name = "a";lease = 3 | key: value
                    e.yml  | 42 | key: value
                    config | - name: a | key: value
                    e.json | [{"name": "a"}] | key: value
                    config | name: a;---;data-dir: /d | line 3 is not valid YAML: a second doc
                    config | name: a;...;data-dir: /d | not valid YAML
                    config | name: a;data-dir:/d | not valid YAML
                    config | name: a;data-dir = "/d" | not valid YAML
                    config | log: &a;  file: *a | unknown alias *a
                    config | name: *none | not valid YAML
                    e.json | {"name": "a"} {"lease": 3} | not valid YAML
                    e.json | {"name": "a"};garbage | not valid YAML
                    e.json | {"name": "a" | not valid YAML
                    config | name: a;lease: 3;name: b | line 3 is not valid YAML: name is set
                    config | log:;  level: warn;log:;  format: json | log is set again
                    config | log.level: warn;log:;  level: info | sets log.level twice
                    config | client-transport-security:;  cert-file:/c | is a section
                    config | peer-transport-security:;  - cert-file: /c | is a section
                    config | data-dir:;  name: a | data-dir takes a value
                    p.toml | name = "a";name = "b" | not valid TOML
                    p.toml | name = "a" garbage | not valid TOML
                    p.toml | name = "a";data-dir: /d | line 2 is not valid TOML
                    p.toml | "log.level" = "warn";[log];level = "info" | sets log.level twice
                    p.toml | [[security]];cacert-path = "/c" | is a section
                    p.toml | [data-dir];path = "/d" | data-dir takes a value
                    p.toml | [security.cert-allowed-cn];"a.example" = true | takes a value
                    config | initial-cluster: {pd.a: x} | initial-cluster takes a value
                    p.properties | name=a | not valid TOML
                    """)
    void aFileThatCannotBeReadWholeIsRefused(String name, String content, String expected)
            throws IOException {
        List<String> problems = read(name, content).problems();
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.get(0).contains(expected), problems::toString);
        assertTrue(problems.get(0).contains(name), problems::toString);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    e.yml  | a: &a LONG;name: [ITEMS]   | 500000 | 40000 | *a,
                    e.yml  | a: &a [LONG];name: [ITEMS] | 500000 | 50    | *a,
                    e.yml  | a: &a {? LONG : 1};ITEMS   | 500000 | 50    | k%d: *a;
                    e.yml  | a: &a LONG;name: [ITEMS]   | 500000 | 40000 | {*a : 1},
                    e.yml  | ? LONG;:;ITEMS             | 500000 | 40000 | '  k%d: 1;'
                    p.toml | [LONG];ITEMS               | 50000  | 90000 | k%d=1;
                    """)
    void aSmallFileThatExpandsPastTheHeapIsRefused(
            String name, String form, int length, int count, String item) throws IOException {
        String items =
                IntStream.range(0, count).mapToObj(item::formatted).collect(Collectors.joining());
        String content = form.replace("LONG", "x".repeat(length)).replace("ITEMS", items);
        aFileThatCannotBeReadWholeIsRefused(name, content, "more than 8 MiB");
    }

    @Test
    void aliasesDoNotNestPastTheStack() throws IOException {
        StringBuilder content = new StringBuilder("a0: &a0 x;");
        for (int i = 1; i < 150; i++) {
            String value = "[".repeat(30) + "*a" + (i - 1) + "]".repeat(30);
            content.append("a%d: &a%d %s;".formatted(i, i, value));
        }
        aFileThatCannotBeReadWholeIsRefused("e.yml", content.toString(), "levels of nesting");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `# a comment`                     | {}
                    a = [0, -1, 0x1f, 1_000]          | {a=[0, -1, 31, 1000]}
                    a = [9223372036854775807, 18446744073709551615] \
                    | {a=[9223372036854775807, 18446744073709551615]}
                    a = [-0.0, 1.0, 0.80, 1e3, -inf]  | {a=[0, 1, 0.8, 1E+3, -Infinity]}
                    a = [true, '', 'é', 07:32:00]     | {a=[true, , é, 07:32:00]}
                    a.b = {c = [], 'd.e' = {}};[[f]];g = [[1]];[[f]] \
                    | {a={b={c=[], d.e={}}}, f=[{g=[[1]]}, {}]}
                    """)
    void tomlBecomesPlainValues(String text, String expected) throws IOException {
        assertEquals(expected, ConfigFile.toml(text.replace(';', '\n')).toString());
    }

    /** A member's name and token are stored, so each release must read the same text. */
    @ParameterizedTest
    @CsvSource({"12e34, 1.2E35", "123e456, Infinity", "0.0001, 1.0E-4", "!foo 007, 007"})
    void aNameThatLooksLikeANumberKeepsItsText(String yaml, String name) throws IOException {
        assertValue(read("e.yml", "name: " + yaml), "name", name);
    }

    @Test
    void dottedKeysDoNotNestPastTheStack() throws IOException {
        aFileThatCannotBeReadWholeIsRefused("p.toml", "a.".repeat(100_000) + "a = 1", "nesting");
    }

    @Test
    void aTagThatExpandsPastTheHeapIsRefused() throws IOException {
        String values = "\n---\nb: [" + "!e!a 1,".repeat(70_000) + "]";
        String content = "%TAG !e! tag:" + "x".repeat(500_000) + values;
        aFileThatCannotBeReadWholeIsRefused("e.yml", content, "%TAG directive is too long");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    watch-progress-notify-interval: N | watch-progress-notify-interval | 10m
                    experimental-watch-progress-notify-interval: N | \
                        watch-progress-notify-interval | 10m
                    corrupt-check-time: N | corrupt-check-time | 0s
                    experimental-corrupt-check-time: N | corrupt-check-time | 0s
                    grpc-keepalive-min-time: N | grpc-keepalive-min-time | 0s
                    grpc-keepalive-interval: N | grpc-keepalive-interval | 0s
                    grpc-keepalive-timeout: N | grpc-keepalive-timeout | 0s
                    discovery-config: {client: {dial-timeout: N}} | discovery-dial-timeout | 2s
                    discovery-config: {client: {request-timeout: N}} | \
                        discovery-request-timeout | 5s
                    discovery-config: {client: {keepalive-time: N}} | discovery-keepalive-time | 2s
                    discovery-config: {client: {keepalive-timeout: N}} | \
                        discovery-keepalive-timeout | 6s
                    """)
    void aDurationOfEtcdIsInNanoseconds(String line, String flag, String zero) throws IOException {
        for (String value : List.of("7000000000", "7e+09", "7.0e9", "7_000_000_000", "7s")) {
            assertValue(read("config", line.replace("N", value)), flag, "7s");
        }
        assertValue(read("config", line.replace("N", "0")), flag, zero);
    }

    @Test
    void theElectionTimesStayInMilliseconds() throws IOException {
        ConfigSources read = read("config", "heartbeat-interval: 500;election-timeout: 5000");
        assertValue(read, "heartbeat-interval", "500ms");
        assertValue(read, "election-timeout", "5s");
    }

    @Test
    void theDiscoverySectionIsRead() throws IOException {
        ConfigSources read =
                read(
                        "config",
                        "discovery-config:;  token: t;  client:;    endpoints: ['a:1', 'b:1'];"
                                + "    secure: {cacert: /ca};    auth: {username: u, password: p}");
        assertValue(read, "discovery-token", "t");
        assertValue(read, "discovery-endpoints", "a:1,b:1");
        assertValue(read, "discovery-cacert", "/ca");
        assertValue(read, "discovery-user", "u");
        assertValue(read, "discovery-password", "p");
    }
}
