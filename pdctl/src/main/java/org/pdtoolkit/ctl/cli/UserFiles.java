package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;

/** Reads and writes the files that commands take as {@code --in} and {@code --out}. */
public final class UserFiles {
    private UserFiles() {}

    /**
     * Expands a leading {@code ~/} in a file name to the home directory. Names typed in pdctl's
     * interactive shell have not been expanded by a system shell.
     */
    public static String expandHome(Invocation call, String name) {
        return name.startsWith("~/")
                ? call.session().console().env("HOME") + name.substring(1)
                : name;
    }

    /** Reads a file and checks that it contains valid JSON. */
    public static String json(String name) {
        try {
            String text = BomText.read(Path.of(name));
            Json.parse(text);
            return text;
        } catch (CtlException e) {
            String why = e.getMessage();
            throw CtlException.usage(
                    name + " is not valid JSON: " + why.substring(why.indexOf(':') + 1).strip(),
                    "the matching 'load' command writes a file in the expected format");
        } catch (NoSuchFileException e) {
            throw CtlException.usage("no such file: " + name, "specify the input file with --in");
        } catch (IOException | InvalidPathException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read " + name + ": " + reason(e),
                    "check that the file exists and is readable",
                    e);
        }
    }

    /**
     * Writes a file and prints a confirmation.
     *
     * @param what a plural noun for the content, such as "rules"
     */
    public static void write(Invocation call, String what, String name, String text) {
        try {
            Files.writeString(Path.of(name), text);
        } catch (IOException | InvalidPathException e) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "cannot write " + name + ": " + reason(e),
                    "specify a writable file with --out",
                    e);
        }
        String message = what + " saved to file " + name;
        call.show(WriteResults.withMessage(message, message + "\n"));
    }

    private static String reason(Exception e) {
        return e.getClass().getSimpleName().replace("Exception", "") + ' ' + e.getMessage();
    }
}
