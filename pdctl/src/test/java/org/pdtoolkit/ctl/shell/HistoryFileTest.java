package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jline.reader.History;
import org.jline.reader.LineReaderBuilder;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a damaged history keeps its intact entries, and takes new ones. */
class HistoryFileTest {
    @TempDir Path home;

    /** Loads the history as a new shell does, adds entries, and returns all of them. */
    private List<String> session(String... typed) throws IOException {
        try (Terminal terminal =
                new DumbTerminal(InputStream.nullInputStream(), OutputStream.nullOutputStream())) {
            History history = new HistoryFile(home.resolve("history"));
            history.attach(LineReaderBuilder.builder().terminal(terminal).history(history).build());
            List.of(typed).forEach(history::add);
            List<String> lines = new ArrayList<>();
            history.forEach(entry -> lines.add(entry.line()));
            return lines;
        }
    }

    /** In the file, ~ is a line break, ? the first byte of a character, and _ a zero byte. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1:a~2:b?                | a,new
                    1:a~2:b?3:c~4:d~        | a,c,d,new
                    1:a~2:b?c~4:d~          | a,d,new
                    1:a~____3:c~___         | a,c,new
                    1:a~2:b\\               | a,b\\,new
                    1:a~2:b                 | a,b,new
                    1:a~~plain~3:~4:d~      | a,plain,d,new
                    99999999999999999999:a~ | a,new
                    """)
    void damageCostsNoOtherEntry(String content, String expected) throws IOException {
        String bytes = content.replace('~', '\n').replace('?', (char) 0xe8).replace('_', '\0');
        Files.writeString(home.resolve("history"), bytes, StandardCharsets.ISO_8859_1);

        assertEquals(expected, String.join(",", session("new")));
        assertEquals(expected, String.join(",", session()));
    }

    @Test
    void anEntryComesBackAsItWasTyped() throws IOException {
        String typed = "kv get '订单\n$1 \\n\\'";
        Files.createFile(home.resolve("history"));
        session(typed);

        assertEquals(List.of(typed), session());
    }

    @Test
    void aLongFileKeepsItsNewestEntries() throws IOException {
        Path file = home.resolve("history");
        List<String> lines =
                IntStream.range(0, 2 * HistoryFile.LINES_MAX).mapToObj(i -> "1:tso " + i).toList();
        Files.write(file, lines);

        session();

        assertEquals(lines.subList(HistoryFile.LINES_MAX, lines.size()), Files.readAllLines(file));
    }
}
