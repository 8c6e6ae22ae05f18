package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.api.JsonSchema;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.CommandTree;

/** Checks that every command that pd-ctl lacks declares its use of bundles and its schema. */
class CommandDeclarationsTest {
    private static final Map<String, CommandNode> COMMANDS = CommandTree.byPath();

    static Stream<String> ownCommands() throws IOException {
        Set<String> ofPdCtl =
                PdCtlTreeTest.commands()
                        .map(line -> line.split(" -", 2)[0])
                        .collect(Collectors.toSet());
        return COMMANDS.keySet().stream()
                .filter(path -> COMMANDS.get(path).action() != null && !ofPdCtl.contains(path));
    }

    @ParameterizedTest
    @MethodSource("ownCommands")
    void declaresItsUseOfBundlesAndItsSchema(String path) {
        CommandNode command = COMMANDS.get(path);
        assertNotEquals(
                CommandNode.BundleUse.UNDECLARED,
                command.bundleUse(),
                "call needsCluster(), readsBundle() or collected()");
        assertNotNull(command.schema(), "call schema(CLASS) or withoutSchema()");

        Cli schema = Cli.run(("schema " + path).split(" "));

        assertEquals(command.schema() == void.class ? 3 : 0, schema.exit(), schema.err());
    }

    void everyDefinitionIsDeclaredByACommand() {
        Set<Object> declared =
                COMMANDS.values().stream()
                        .map(CommandNode::schema)
                        .filter(type -> type != null && type != void.class)
                        .map(type -> Json.tree(JsonSchema.of(type)))
                        .collect(Collectors.toSet());

        Map<String, Object> defined =
                Json.fields(Json.fields(Json.parse(Cli.run("schema").out())).get("$defs"));
        List.of("error", "dry-run", "table DB.TABLE")
                .forEach(name -> assertNotNull(defined.remove(name)));

        assertEquals(declared, Set.copyOf(defined.values()));
    }

    @ParameterizedTest
    @CsvSource({
        "member, response unchanged",
        "top, prints no result",
        "migrate, needs a subcommand",
        "memberr, is not a command"
    })
    void aMissingSchemaIsExplained(String path, String cause) {
        Cli schema = Cli.run("schema", path);

        assertEquals(3, schema.exit());
        assertTrue(schema.err().contains(cause), schema.err());
    }
}
