package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/** The values of {@code --output}. */
public enum Format {
    /** A human-readable table. */
    TABLE("table"),
    /**
     * One indented JSON document. Write commands also print their result as JSON in this format.
     */
    JSON("json"),
    /** One JSON document per record, each on its own line. */
    JSONL("jsonl"),
    /** One YAML document. */
    YAML("yaml"),
    /** Comma-separated values, with a header line of field names. */
    CSV("csv"),
    /** Tab-separated values, for {@code cut} and {@code awk}. */
    TSV("tsv"),
    /** The output of pd-ctl, byte for byte. */
    RAW("raw");

    private final String word;

    Format(String word) {
        this.word = word;
    }

    /** Returns the format's name on the command line. */
    public String word() {
        return word;
    }

    /** Returns whether this is CSV or TSV. */
    public boolean isDelimited() {
        return this == CSV || this == TSV;
    }

    /** Returns the names of all formats. */
    public static List<String> words() {
        List<String> words = new ArrayList<>();
        for (Format format : values()) {
            words.add(format.word);
        }
        return words;
    }

    /**
     * Parses the value of {@code --output}.
     *
     * @throws CtlException if it is not a format name
     */
    public static Format parse(String text) {
        for (Format format : values()) {
            if (format.word.equals(text)) {
                return format;
            }
        }
        throw CtlException.usage(
                "'"
                        + text
                        + "' is not an output format; expected table, json, jsonl, yaml, csv, tsv"
                        + " or raw",
                "for example: pdctl member -o json");
    }
}
