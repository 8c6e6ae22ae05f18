package org.pdtoolkit.ctl.render;

import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import org.pdtoolkit.ctl.client.Json;

/**
 * Formats a JSON value as YAML. All strings are quoted, so that a key such as 74E5 is not read as a
 * number.
 */
public final class Yaml {
    private static final YAMLFactory FACTORY =
            YAMLFactory.builder()
                    .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                    .disable(YAMLGenerator.Feature.SPLIT_LINES)
                    .stringQuotingChecker(new NamesInQuotes())
                    .build();

    private Yaml() {}

    public static String text(Object tree) {
        String text = Json.text(tree, FACTORY);
        return text.endsWith("\n") ? text : text + "\n";
    }

    /**
     * Quotes field names that do not start with a letter. Some PD responses use ids as field names,
     * and a YAML parser would read an unquoted id as a number.
     */
    private static final class NamesInQuotes extends StringQuotingChecker.Default {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean needToQuoteName(String name) {
            boolean word = !name.isEmpty() && Character.isLetter(name.charAt(0));
            return !word || super.needToQuoteName(name);
        }
    }
}
