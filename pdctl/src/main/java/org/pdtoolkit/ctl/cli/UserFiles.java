package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.units.BomText;

/** Reads and writes the files that commands take as {@code --in} and {@code --out}. */
public final class UserFiles {
    private UserFiles() {}

    /**
     * Expands a leading {@code ~/} in a file name to the home directory. Names typed in pdctl's
     * interactive shell have not been expanded by a system shell.
     */
    public static String expandHome(Invocation call, String name) {
        return expandHome(call.session().console(), name);
    }

    public static String expandHome(Console console, String name) {
        return name.startsWith("~/") ? console.env("HOME") + name.substring(1) : name;
    }

    /** Reads a text file; see {@link BomText}. */
    static String read(String name) {
        try {
            return BomText.read(Path.of(name));
        } catch (CharacterCodingException e) {
            throw CtlException.usage(name + " is not valid UTF-8", "save the file as UTF-8");
        } catch (NoSuchFileException e) {
            throw CtlException.usage("no such file: " + name, "specify the input file with --in")
                    .because(Reason.MISSING_FILE);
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
            throw CtlException.failed(
                    "cannot write " + name + ": " + reason(e),
                    "specify a writable file with --out",
                    e);
        }
        String message = what + " saved to file " + name;
        call.show(WriteResults.withMessage(message, message + "\n"));
    }

    /** Describes a failed file operation, for an error message. */
    public static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        return e.getClass().getSimpleName().replace("Exception", "") + ' ' + e.getMessage();
    }
}
