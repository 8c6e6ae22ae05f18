package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.command.CommandTree;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that pdctl accepts every command and flag of pd-ctl. */
class PdCtlTreeTest {
    private static final CommandSpec TREE = CommandTree.all();

    static Stream<String> commands() throws IOException {
        try (InputStream in = PdCtlTreeTest.class.getResourceAsStream("/tables/pd-ctl-tree.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void knowsTheCommandAndItsFlags(String line) {
        CommandSpec spec = TREE;
        for (String word : line.split(" ")) {
            if (word.startsWith("-")) {
                assertNotNull(spec.findOption(word), word);
            } else {
                CommandLine child = spec.subcommands().get(word);
                assertNotNull(child, word);
                spec = child.getCommandSpec();
            }
        }
    }
}
