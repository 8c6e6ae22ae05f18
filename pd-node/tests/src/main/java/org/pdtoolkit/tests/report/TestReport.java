package org.pdtoolkit.tests.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Summarizes the XML reports of Surefire and Failsafe: the time per module, the slowest and the
 * most expensive classes, the skipped and the failed tests, and the totals.
 *
 * <p>{@code scripts/test} runs this source file directly, also after a failed build, so it may use
 * only the JDK.
 */
public final class TestReport {
    private static final int SLOWEST_CLASSES = 15;
    private static final int FAILURE_LINES_MAX = 25;
    private static final int LINE_CHARS_MAX = 400;

    /**
     * Matches a skipped test that does not apply to its configuration, such as a rule of the
     * storage kit for a capability that the backend lacks.
     */
    private static final Pattern NOT_APPLICABLE =
            Pattern.compile(": not applicable: |^(spi/[a-z]+|storage-[a-z0-9]+) ");

    /**
     * The results of one test class in one part of the run.
     *
     * @param cpuSeconds what {@code CpuTimeListener} has measured, or NaN in a module without it
     */
    private record Suite(
            String module,
            String name,
            double seconds,
            double cpuSeconds,
            int passed,
            List<String> skipReasons,
            List<String> failures) {
        int tests() {
            return passed + skipReasons.size() + failures.size();
        }
    }

    private final List<Suite> suites = new ArrayList<>();

    /**
     * Reads reports.
     *
     * @param root the directory to which module names are relative
     * @param files report files, each somewhere below {@code MODULE/target}
     */
    TestReport(Path root, List<Path> files) throws IOException {
        for (Path file : files) {
            suites.add(read(root.relativize(file).toString().replaceAll("/target/.*", ""), file));
        }
    }

    /**
     * Prints the summary of the reports below the working directory, and writes the skipped tests
     * to {@code target/skipped-tests.txt} and the {@link #missed} ones to {@code
     * target/missed-tests.txt}. Exits with 1 if a test failed.
     *
     * @param leftOut what this run did not attempt, one line each
     */
    public static void main(String[] leftOut) throws IOException {
        Path root = Path.of("").toAbsolutePath();
        TestReport report = new TestReport(root, find(root));
        Files.write(root.resolve("target/skipped-tests.txt"), report.skipped());
        Files.write(root.resolve("target/missed-tests.txt"), report.missed());
        System.out.print(report.render(List.of(leftOut)));
        System.exit(report.failures().isEmpty() ? 0 : 1);
    }

    /** Returns the report files of all modules, which are at most two levels below the root. */
    static List<Path> find(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root, 6)) {
            return files.filter(file ->
                            root.relativize(file)
                                    .toString()
                                    .matches(".+/target/surefire-reports/.*TEST-.*\\.xml"))
                    .sorted()
                    .toList();
        }
    }

    private static Suite read(String module, Path file) throws IOException {
        String name = file.getFileName().toString().replaceAll("^.*[.-]([^.]+)\\.xml$", "$1");
        Element suite;
        try {
            suite =
                    DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(file.toFile())
                            .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            String failure = module + " " + name + ": cannot read " + file + ": " + e.getMessage();
            return new Suite(module, name, 0, Double.NaN, 0, List.of(), List.of(failure));
        }
        int passed = 0;
        List<String> skipReasons = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (Element test : children(suite, "testcase")) {
            List<Element> problems = children(test, "failure");
            problems.addAll(children(test, "error"));
            List<Element> skips = children(test, "skipped");
            if (!problems.isEmpty()) {
                String title = module + " " + name + "#" + test.getAttribute("name");
                failures.add(title + "\n" + excerpt(problems.get(0).getTextContent()));
            } else if (!skips.isEmpty()) {
                skipReasons.add(reason(skips.get(0)));
            } else {
                passed++;
            }
        }
        // Surefire reports no test case if an assumption fails in @BeforeAll.
        if (children(suite, "testcase").isEmpty()) {
            skipReasons.add("no test of this class ran");
        }
        double seconds = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
        return new Suite(module, name, seconds, cpuSeconds(file), passed, skipReasons, failures);
    }

    private static double cpuSeconds(Path report) throws IOException {
        Path file =
                report.resolveSibling(
                        report.getFileName().toString().replaceFirst("^TEST-(.*)xml$", "$1cpu"));
        return Files.exists(file) ? Double.parseDouble(Files.readString(file)) : Double.NaN;
    }

    private static List<Element> children(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        List<Element> elements = new ArrayList<>();
        for (int i = 0; i < nodes.getLength(); i++) {
            elements.add((Element) nodes.item(i));
        }
        return elements;
    }

    /** Returns the message of a failed assumption, or the reason of a disabled test. */
    private static String reason(Element skipped) {
        String text = skipped.getTextContent().replaceFirst("^\\S+Exception:", "").strip();
        return (text.isEmpty() ? skipped.getAttribute("message") : text)
                .lines()
                .findFirst()
                .orElse("")
                .replaceFirst("^Assumption failed: ", "");
    }

    private static String excerpt(String stackTrace) {
        return stackTrace
                .strip()
                .lines()
                .filter(line -> !line.isBlank())
                .limit(FAILURE_LINES_MAX)
                .map(line -> "  " + line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)))
                .collect(Collectors.joining("\n"));
    }

    /** Returns "MODULE CLASS: REASON (COUNT)" for the skipped tests. */
    List<String> skipped() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Suite suite : suites) {
            for (String reason : suite.skipReasons()) {
                counts.merge(suite.module() + " " + suite.name() + ": " + reason, 1, Integer::sum);
            }
        }
        return counts.entrySet().stream()
                .map(skip -> skip.getKey() + " (" + skip.getValue() + ")")
                .toList();
    }

    /** Returns the lines of {@link #skipped} for tests that lack a prerequisite. */
    List<String> missed() {
        return skipped().stream().filter(NOT_APPLICABLE.asPredicate().negate()).toList();
    }

    List<String> failures() {
        return suites.stream().flatMap(suite -> suite.failures().stream()).toList();
    }

    String render(List<String> leftOut) {
        StringBuilder out = new StringBuilder();
        section(out, "Time per module (sum of its test classes):", timesPerModule());
        section(out, "Slowest classes:", topClasses(Suite::seconds));
        section(out, "Classes with the most CPU time:", topClasses(Suite::cpuSeconds));
        section(out, "Skipped:", skipped());
        section(out, "Left out:", leftOut);
        section(out, "Failures:", failures());
        // The names come last, because a CI service may show only the end of the output.
        section(out, "Failed:", failures().stream().map(text -> text.split("\n")[0]).toList());
        return out
                + String.format(
                        Locale.ROOT,
                        "%n%d passed, %d failed, %d skipped%n",
                        suites.stream().mapToInt(Suite::passed).sum(),
                        failures().size(),
                        suites.stream().mapToInt(suite -> suite.skipReasons().size()).sum());
    }

    private List<String> topClasses(ToDoubleFunction<Suite> time) {
        return suites.stream()
                .filter(suite -> !Double.isNaN(time.applyAsDouble(suite)))
                .sorted(Comparator.comparingDouble(time).reversed())
                .limit(SLOWEST_CLASSES)
                .map(suite -> row(List.of(suite), suite.module() + " " + suite.name()))
                .toList();
    }

    private List<String> timesPerModule() {
        return suites.stream().collect(Collectors.groupingBy(Suite::module)).values().stream()
                .sorted(Comparator.comparingDouble(TestReport::seconds).reversed())
                .map(module -> row(module, module.get(0).module()))
                .toList();
    }

    private static double seconds(List<Suite> suites) {
        return suites.stream().mapToDouble(Suite::seconds).sum();
    }

    private static String row(List<Suite> suites, String label) {
        int tests = suites.stream().mapToInt(Suite::tests).sum();
        double cpu = suites.stream().mapToDouble(Suite::cpuSeconds).filter(Double::isFinite).sum();
        String cpuColumn =
                suites.stream().allMatch(suite -> Double.isNaN(suite.cpuSeconds()))
                        ? ""
                        : String.format(Locale.ROOT, "%.1f s CPU", cpu);
        return String.format(
                Locale.ROOT,
                "%7.1f s %13s %6d tests  %s",
                seconds(suites),
                cpuColumn,
                tests,
                label);
    }

    private static void section(StringBuilder out, String title, List<String> lines) {
        if (!lines.isEmpty()) {
            out.append('\n').append(title).append('\n');
            lines.forEach(line -> out.append(line.indent(2)));
        }
    }
}
