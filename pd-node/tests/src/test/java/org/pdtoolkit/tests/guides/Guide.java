package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The fenced code blocks of a guide, by the heading above them.
 *
 * <p>Every command of an {@code sh} block must succeed, unless its line ends in a comment with the
 * words "exits with N". Variables carry over from block to block.
 */
public final class Guide {
    static final Path FOLDER = GuideHost.ROOT.resolve("pd-node/docs/guides");

    private static final Pattern EXPECTED_FAILURE =
            Pattern.compile("(?m)^([^#\n]*?) +# .*exits with (\\d+).*$");

    private record Block(int line, String heading, String language, String text) {}

    private final GuideHost host;
    private final List<Block> blocks = new ArrayList<>();
    private final Set<Block> ran = new HashSet<>();

    Guide(GuideHost host, Path page) {
        this.host = host;
        List<String> lines;
        try {
            lines = Files.readAllLines(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String heading = "";
        int start = -1;
        for (int i = 0; i < lines.size(); i++) {
            boolean fence = lines.get(i).strip().startsWith("```");
            if (fence && start >= 0) {
                String text = String.join("\n", lines.subList(start + 1, i)).stripIndent() + "\n";
                blocks.add(new Block(start, heading, lines.get(start).strip().substring(3), text));
                start = -1;
            } else if (fence) {
                start = i;
            } else if (start < 0 && lines.get(i).startsWith("#")) {
                heading = lines.get(i).replaceFirst("#+ ", "");
            }
        }
    }

    /** Runs the {@code sh} blocks between this heading and the next, and returns their output. */
    public String run(String heading) {
        return find(heading, "sh").stream().map(this::run).collect(Collectors.joining());
    }

    /** Runs one {@code sh} block under a heading, counted from 0, and returns its output. */
    public String run(String heading, int index) {
        return run(find(heading, "sh").get(index));
    }

    private String run(Block block) {
        ran.add(block);
        return host.run(
                EXPECTED_FAILURE
                        .matcher(block.text())
                        .replaceAll("$1 && code=0 || code=\\$?; test \\$code = $2"));
    }

    /** Returns the blocks of a language under a heading, such as a configuration file. */
    public List<String> blocks(String heading, String language) {
        return find(heading, language).stream().map(Block::text).toList();
    }

    private List<Block> find(String heading, String language) {
        List<Block> found =
                blocks.stream()
                        .filter(block -> block.heading().equals(heading))
                        .filter(block -> block.language().equals(language))
                        .toList();
        assertFalse(found.isEmpty(), "no " + language + " block under '" + heading + "'");
        return found;
    }

    /** Fails unless every {@code sh} block has run, apart from those under the given headings. */
    public void assertAllRan(String... testedElsewhere) {
        assertEquals(
                List.of(),
                blocks.stream()
                        .filter(block -> block.language().equals("sh") && !ran.contains(block))
                        .map(Block::heading)
                        .filter(heading -> !List.of(testedElsewhere).contains(heading))
                        .toList(),
                "headings with commands that did not run");
    }
}
