package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Inspection;

/**
 * {@code migrate check-discard}: decides whether the new members of a move can be discarded.
 *
 * <p>A restore writes only entries of term 1, and every leader has a higher term. A leader serves
 * only after a quorum has stored one of its entries. So if a quorum of stopped members has no such
 * entry, the cluster has never served, whatever the other members hold.
 */
final class DiscardCheck {
    private static final long RESTORED_TERM = 1;

    private DiscardCheck() {}

    /**
     * The first argument is a directory, and the others are the names of all members. For pd-node,
     * NAME.json is the output of {@code storage inspect}. For pd-server, NAME is a copy of the
     * data.
     */
    static void run(Invocation call) {
        Path directory = Path.of(call.argument(0));
        List<String> names = call.arguments().subList(1, call.arguments().size());
        CheckReport report = new CheckReport("migrate check-discard");
        names.forEach(name -> check(directory, name, report));
        call.show(report);
        long unused = report.count(CheckReport.Verdict.OK);
        if (report.count(CheckReport.Verdict.FAILED) > 0) {
            throw CtlException.refused(
                    "the new members have had a leader, so they may have served",
                    "complete the move; then 'back' or 'move' returns with the current data");
        } else if (unused <= names.size() / 2) {
            throw CtlException.refused(
                    "the data of only "
                            + unused
                            + " of "
                            + names.size()
                            + " new members shows that they never had a leader, so they may have"
                            + " served",
                    "run 'discard' again when the data of a quorum can be read");
        }
    }

    private static void check(Path directory, String name, CheckReport report) {
        String step = "make the member's host and data available";
        try {
            Optional<Long> term = term(directory, name);
            if (term.isEmpty()) {
                report.warning(name, "its data could not be fetched or inspected", step);
            } else if (term.get() > RESTORED_TERM) {
                report.failed(
                        name,
                        "its log has entries from the leader of term " + term.get(),
                        "keep the new members' data");
            } else {
                report.ok(name, "its log has no entry from a leader");
            }
        } catch (IOException | CtlException e) {
            report.warning(name, "its data cannot be read: " + e.getMessage(), step);
        }
    }

    private static Optional<Long> term(Path directory, String name) throws IOException {
        Path inspection = directory.resolve(name + ".json");
        Path wal = directory.resolve(name).resolve("member/wal");
        if (!Files.exists(inspection)) {
            return Files.exists(wal) ? Optional.of(EtcdWal.leaderTerm(wal)) : Optional.empty();
        }
        Inspection facts = Json.read(Inspection.class, Files.readString(inspection));
        long base = facts.log().baseTerm();
        long term = Math.max(facts.applied().term(), Math.max(base, facts.log().lastTerm()));
        if (term <= RESTORED_TERM && base != RESTORED_TERM) {
            throw new IOException("it does not come from a restore");
        }
        return Optional.of(term);
    }
}
