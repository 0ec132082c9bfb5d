import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Summarizes the Surefire XML reports whose paths are on standard input. Exits with 1 if a test failed or none ran. */
final class SuiteReport {

    private record TestClass(String name, double seconds) {}

    public static void main(String[] arguments) throws Exception {
        List<TestClass> classes = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        int tests = 0;
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        List<String> paths = input.lines().sorted().toList();
        for (String path : paths) {
            Element report = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new File(path))
                    .getDocumentElement();
            classes.add(new TestClass(report.getAttribute("name"), Double.parseDouble(report.getAttribute("time"))));
            // Surefire records neither the tests nor the reason if an assumption fails in @BeforeAll.
            String nested = path.replaceFirst("\\.xml$", "") + "$";
            if (elements(report, "testcase").isEmpty() && paths.stream().noneMatch(each -> each.startsWith(nested))) {
                tests++;
                skipped.add(report.getAttribute("name").replaceFirst(".*\\.", "")
                        + ": an assumption of the whole class failed. If a program is missing, run .ci/install-tools");
            }
            for (Element test : elements(report, "testcase")) {
                tests++;
                elements(test, "skipped").forEach(result -> skipped.add(describe(test, result)));
                elements(test, "failure").forEach(result -> failed.add(describe(test, result)));
                elements(test, "error").forEach(result -> failed.add(describe(test, result)));
            }
        }
        print(
                "Slowest classes",
                classes.stream()
                        .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
                        .limit(10)
                        .map(each -> String.format(Locale.ROOT, "%4.0f s  %s", each.seconds(), each.name()))
                        .toList());
        print("Skipped", skipped);
        print("Failed", failed);
        System.out.printf(Locale.ROOT, "%d tests, %d failed, %d skipped%n", tests, failed.size(), skipped.size());
        System.exit(failed.isEmpty() && tests > skipped.size() ? 0 : 1);
    }

    private static List<Element> elements(Element parent, String name) {
        NodeList nodes = parent.getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    /** A failed assumption has no message attribute; its reason is the first line of the stack trace. */
    private static String describe(Element test, Element result) {
        String reason = result.hasAttribute("message")
                ? result.getAttribute("message").strip().replaceAll("\\s+", " ")
                : result.getTextContent().strip().lines().findFirst().orElse("no reason given");
        reason = reason.replaceFirst("^org.opentest4j.TestAbortedException: (Assumption failed: )?", "");
        String name = test.getAttribute("name");
        return test.getAttribute("classname").replaceFirst(".*\\.", "") + (name.isEmpty() ? "" : "." + name) + ": "
                + reason.substring(0, Math.min(reason.length(), 300));
    }

    private static void print(String heading, List<String> lines) {
        System.out.println(heading + (lines.isEmpty() ? ": none" : ":"));
        lines.forEach(line -> System.out.println("  " + line));
    }
}
