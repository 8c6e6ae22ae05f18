package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Option;

class StoresManPageTest {
    /** The man page's path, relative to the module directory in which tests run. */
    private static final Path PAGE = Path.of("../../man/pd-node-stores.8");

    @Test
    void everyOptionIsOnThePageWithItsDefault() throws IOException {
        String page = Files.readString(PAGE).replace("\\-", "-");
        page = page.substring(page.indexOf(".SH OPTIONS"));
        for (Field field : StoresCommand.class.getDeclaredFields()) {
            Option option = field.getAnnotation(Option.class);
            if (option == null) {
                continue;
            }
            String name = option.names()[option.names().length - 1];
            int entry = page.indexOf(name + "\\fR");
            assertTrue(entry >= 0, name);
            String standard = option.defaultValue();
            if (!standard.equals("__no_default_value__")) {
                String text = page.substring(entry, page.indexOf("\n.", entry));
                assertTrue(text.contains("Default: " + standard + "."), name + ": " + text);
            }
        }
    }
}
