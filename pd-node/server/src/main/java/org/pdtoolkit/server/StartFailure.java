package org.pdtoolkit.server;

import java.io.IOException;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import org.pdtoolkit.member.MemberRemovedException;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RetriableStartException;
import org.pdtoolkit.net.port.PortException;
import org.pdtoolkit.server.observe.LogFileException;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.units.TlsFileException;

/**
 * The reason for a failed start, as the user and systemd need it.
 *
 * @param message the cause and the next step
 */
record StartFailure(Kind kind, String message) {
    enum Kind {
        /** Every start fails in the same way until an operator intervenes. */
        PERMANENT,
        /** The cause may pass, such as a port in use, a full disk or an unreachable cluster. */
        RETRIABLE,
        /** The failure is unexpected, so the log needs its stack trace. */
        INTERNAL,
        /** This member was removed from its cluster. */
        REMOVED
    }

    static StartFailure of(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        Optional<String> mistake = FileAccess.explain(failure);
        if (mistake.isPresent()) {
            return new StartFailure(
                    Kind.PERMANENT, message.contains(mistake.get()) ? message : mistake.get());
        }
        if (failure instanceof MemberRemovedException) {
            return new StartFailure(Kind.REMOVED, message);
        }
        if (failure instanceof LinkageError || failure instanceof ServiceConfigurationError) {
            return new StartFailure(
                    Kind.PERMANENT,
                    "cannot load a class: "
                            + failure
                            + (failure.getCause() == null ? "" : " (" + failure.getCause() + ")")
                            + ". Check the jars of PD_NODE_CLASS_PATH and of the installation");
        }
        if (failure instanceof NodeStartException
                || failure instanceof PortException
                || failure instanceof StorageException
                || failure instanceof TlsFileException
                || failure instanceof LogFileException) {
            return new StartFailure(mayPass(failure) ? Kind.RETRIABLE : Kind.PERMANENT, message);
        }
        return new StartFailure(
                Kind.INTERNAL, "internal error, please report it with the log: " + failure);
    }

    private static boolean mayPass(Throwable failure) {
        return failure instanceof RetriableStartException
                || failure instanceof StorageException.Full
                || failure instanceof StorageException.Locked
                || failure instanceof StorageException.Failed
                || (failure instanceof PortException && failure.getCause() != null)
                || failure.getCause() instanceof IOException;
    }
}
