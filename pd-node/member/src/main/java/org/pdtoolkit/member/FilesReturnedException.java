package org.pdtoolkit.member;

import java.nio.file.Path;

/** Ends a member whose lost files are back, so that its service manager restarts it (ADR 0031). */
public final class FilesReturnedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    FilesReturnedException(Path directory) {
        super(
                "the files of "
                        + directory
                        + " are back in place; start this member again, unless"
                        + " its service manager does",
                null,
                false,
                false);
    }
}
