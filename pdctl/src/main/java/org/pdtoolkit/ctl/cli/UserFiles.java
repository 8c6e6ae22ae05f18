package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;

/** Files that a command reads its orders from or writes what it found to. */
public final class UserFiles {
    private UserFiles() {}

    /** The name of a file as a person types it in the shell, where nobody else replaces ~. */
    public static String named(Invocation call, String name) {
        return name.startsWith("~/")
                ? call.session().console().env("HOME") + name.substring(1)
                : name;
    }

    /** The text of a file, which holds JSON. */
    public static String json(String name) {
        try {
            String text = MarkedText.read(Path.of(name));
            Json.parse(text);
            return text;
        } catch (CtlException e) {
            String why = e.getMessage();
            throw CtlException.usage(
                    name + " is not JSON: " + why.substring(why.indexOf(':') + 1).strip(),
                    "the command that loads such a file shows how it looks");
        } catch (NoSuchFileException e) {
            throw CtlException.usage("there is no file " + name, "name the file to read with --in");
        } catch (IOException | InvalidPathException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read " + name + ": " + reason(e),
                    "check the path and that you may read it",
                    e);
        }
    }

    /**
     * Writes a text and says so.
     *
     * @param what the content, a plural such as "rules"
     */
    public static void write(Invocation call, String what, String name, String text) {
        try {
            Files.writeString(Path.of(name), text);
        } catch (IOException | InvalidPathException e) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "cannot write " + name + ": " + reason(e),
                    "name another file with --out",
                    e);
        }
        String said = what + " saved to file " + name;
        call.show(Deeds.said(said, said + "\n"));
    }

    private static String reason(Exception e) {
        return e.getClass().getSimpleName().replace("Exception", "") + ' ' + e.getMessage();
    }
}
