package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** The findings of {@code doctor}, in the order of the checks. */
final class DoctorReport implements View {
    /** The severity of a finding. */
    enum Verdict {
        OK("ok"),
        WARNING("warning"),
        FAILED("FAILED");

        private final String word;

        Verdict(String word) {
            this.word = word;
        }
    }

    /**
     * The result of one check.
     *
     * @param step the recommended action; empty if the check passed
     */
    private record Finding(String check, Verdict verdict, String text, String step) {}

    private final List<Finding> findings = new ArrayList<>();

    void ok(String check, String text) {
        findings.add(new Finding(check, Verdict.OK, text, ""));
    }

    void warning(String check, String text, String step) {
        findings.add(new Finding(check, Verdict.WARNING, text, step));
    }

    void failed(String check, String text, String step) {
        findings.add(new Finding(check, Verdict.FAILED, text, step));
    }

    /** Returns the number of findings with the given verdict. */
    long count(Verdict verdict) {
        return findings.stream().filter(finding -> finding.verdict() == verdict).count();
    }

    int size() {
        return findings.size();
    }

    @Override
    public String raw() {
        return Json.pretty(tree());
    }

    @Override
    public Object tree() {
        List<Map<String, Object>> tree = new ArrayList<>();
        for (Finding finding : findings) {
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("check", finding.check());
            item.put("verdict", finding.verdict().word.toLowerCase(java.util.Locale.ROOT));
            item.put("finding", finding.text());
            item.put("next_step", finding.step());
            tree.add(item);
        }
        return tree;
    }

    @Override
    public boolean defaultsToTable() {
        return true;
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (Finding finding : findings) {
            rows.add(
                    List.of(
                            finding.check(),
                            finding.verdict().word,
                            finding.text(),
                            finding.step()));
        }
        return new Table(List.of("CHECK", "VERDICT", "FINDING", "NEXT STEP"), rows);
    }
}
