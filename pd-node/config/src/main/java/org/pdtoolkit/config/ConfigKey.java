package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The definition of one option in {@link ConfigSchema}: its names, type, default and description.
 * Parsing, validation, help and man pages all use this definition. Immutable.
 *
 * @param <T> the type of the parsed value
 */
public final class ConfigKey<T> {

    /** The sections of the help and the man pages, in display order. */
    public enum Group {
        MEMBER("Member"),
        CLUSTER("Cluster"),
        DISCOVERY("Cluster discovery"),
        ELECTION("Elections and timestamps"),
        STORAGE("Storage and limits"),
        SECURITY("Security"),
        LOG("Logs and metrics"),
        PROXY("Proxy mode"),
        TUNING("Performance tuning");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        /** Returns the section heading. */
        public String title() {
            return title;
        }
    }

    private final String name;
    private final ConfigType<T> type;
    private final Group group;
    private final String defaultText;
    private final String derivedDefault;
    private final String doc;
    private final boolean reloadable;
    private final boolean secret;
    private final char letter;
    private final List<String> aliases;
    private final List<String> fileKeys;

    private ConfigKey(Builder<T> builder) {
        this.name = builder.name;
        this.type = builder.type;
        this.group = builder.group;
        this.defaultText = builder.defaultText;
        this.derivedDefault = builder.derivedDefault;
        this.doc = builder.doc;
        this.reloadable = builder.reloadable;
        this.secret = builder.secret;
        this.letter = builder.letter;
        this.aliases = List.copyOf(builder.aliases);
        this.fileKeys = List.copyOf(builder.fileKeys);
    }

    /** Returns the option's name, which is also its flag without the leading dashes. */
    public String name() {
        return name;
    }

    /** Returns the section of the help and the man pages that lists this option. */
    public Group group() {
        return group;
    }

    /**
     * Returns the default as a user would write it, or an empty string if there is no default or
     * the default is derived from other options.
     */
    public String defaultText() {
        return defaultText;
    }

    /** Returns the default as shown in the help and the man pages. */
    public String shownDefault() {
        return derivedDefault.isEmpty() ? defaultText : derivedDefault;
    }

    /** Returns the description for the help and the man pages. */
    public String doc() {
        return doc;
    }

    /** Returns whether the value can be reloaded without a restart. */
    public boolean reloadable() {
        return reloadable;
    }

    /** Returns whether the value must be hidden in logs and messages. */
    public boolean secret() {
        return secret;
    }

    /** Returns the one-letter flag, or 0 if there is none. */
    public char letter() {
        return letter;
    }

    /** Returns the alternative flag names that etcd or pd-server use, without leading dashes. */
    public List<String> aliases() {
        return aliases;
    }

    /**
     * Returns the name and the aliases, each with and without the {@code experimental-} prefix.
     * etcd gives new flags this prefix and drops it in a later release.
     */
    List<String> etcdFlagNames() {
        Set<String> spellings = new LinkedHashSet<>(aliases);
        spellings.add(name);
        for (String plain : List.copyOf(spellings)) {
            if (!plain.startsWith(CommandLineReader.EXPERIMENTAL)) {
                spellings.add(CommandLineReader.EXPERIMENTAL + plain);
            }
        }
        return List.copyOf(spellings);
    }

    /**
     * Returns the dotted keys of this option in the configuration file, the documented key first.
     * The list is empty if the option cannot be set in the file.
     */
    public List<String> fileKeys() {
        return fileKeys;
    }

    /** Returns the name of the option's environment variable. */
    public String environmentName() {
        return "PD_NODE_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the value's placeholder in the help and the man pages, such as {@code FILE}. */
    public String placeholder() {
        return type.placeholder();
    }

    /** Returns a description of the accepted values, including the unit; may be empty. */
    public String bounds() {
        return type.bounds();
    }

    /** Returns whether the option is a boolean, whose flag without a value means true. */
    boolean isSwitch() {
        return type.placeholder().equals("true|false");
    }

    T parse(String text) throws ConfigValueException {
        return type.parser().parse(text);
    }

    @Override
    public String toString() {
        return name;
    }

    static <T> Builder<T> key(String name, ConfigType<T> type, Group group) {
        return new Builder<>(name, type, group);
    }

    /** Builds an option; call {@link #register} last. */
    static final class Builder<T> {
        private final String name;
        private final ConfigType<T> type;
        private final Group group;
        private final List<String> aliases = new ArrayList<>();
        private final List<String> fileKeys = new ArrayList<>();
        private String defaultText = "";
        private String derivedDefault = "";
        private String doc = "";
        private boolean reloadable;
        private boolean secret;
        private char letter;

        private Builder(String name, ConfigType<T> type, Group group) {
            this.name = name;
            this.type = type;
            this.group = group;
            fileKeys.add(name);
        }

        Builder<T> defaults(String text) {
            defaultText = text;
            return this;
        }

        /**
         * Sets the text that the help shows as the default, for an option whose default is derived
         * from other options.
         */
        Builder<T> derived(String words) {
            derivedDefault = words;
            return this;
        }

        Builder<T> doc(String sentences) {
            doc = sentences;
            return this;
        }

        Builder<T> reloadable() {
            reloadable = true;
            return this;
        }

        Builder<T> secret() {
            secret = true;
            return this;
        }

        Builder<T> letter(char c) {
            letter = c;
            return this;
        }

        Builder<T> alias(String... spellings) {
            aliases.addAll(Arrays.asList(spellings));
            return this;
        }

        /**
         * Sets the documented key in the configuration file. The option's name remains a valid key.
         */
        Builder<T> inFile(String dotted) {
            fileKeys.add(0, dotted);
            return this;
        }

        Builder<T> notInFile() {
            fileKeys.clear();
            return this;
        }

        /**
         * Builds the option and passes it to {@code rows}, which adds it to the list of all
         * options.
         */
        ConfigKey<T> register(Consumer<ConfigKey<?>> rows) {
            ConfigKey<T> key = new ConfigKey<>(this);
            rows.accept(key);
            return key;
        }
    }
}
