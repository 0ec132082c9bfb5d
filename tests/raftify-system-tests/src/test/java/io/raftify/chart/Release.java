package io.raftify.chart;

import io.raftify.sample.LocalTool;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The objects that Helm renders from the chart. */
record Release(List<JsonNode> objects) {

    static final Path CHART = Path.of("../../charts/raftify");
    static final String NAME = "box-office";
    static final String NAMESPACE = "shop";
    static final String CLIENTS = NAME + "-clients";
    static final JsonMapper JSON = new JsonMapper();
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Takes options of Helm, such as {@code --set=tls=none}. */
    static Release render(String... options) throws IOException, InterruptedException {
        return new Release(parse(template(NAME, options).successfully()));
    }

    static Processes.Exited template(String name, String... options) throws IOException, InterruptedException {
        return Processes.run(helm(List.of("template", name), options), TIMEOUT);
    }

    /** A command of Helm on the chart, which knows no cluster. */
    static ProcessBuilder helm(List<String> command, String... options) {
        List<String> line = new ArrayList<>(List.of(LocalTool.findOrSkip("helm")));
        line.addAll(command);
        line.addAll(List.of(CHART.toString(), "--namespace=" + NAMESPACE, "--set=image=box-office:1"));
        line.addAll(List.of(options));
        ProcessBuilder helm = new ProcessBuilder(line);
        helm.environment().keySet().removeIf(name -> name.startsWith("HELM_") || name.startsWith("KUBE"));
        helm.environment().put("KUBECONFIG", "target/no-kubeconfig");
        return helm;
    }

    static List<JsonNode> parse(String yaml) {
        LoaderOptions strict = new LoaderOptions();
        strict.setAllowDuplicateKeys(false);
        return StreamSupport.stream(new Yaml(strict).loadAll(yaml).spliterator(), false)
                .<JsonNode>map(JSON::valueToTree)
                .filter(JsonNode::isObject)
                .toList();
    }

    List<JsonNode> all(String kind) {
        return objects.stream()
                .filter(object -> object.path("kind").asString().equals(kind))
                .toList();
    }

    JsonNode get(String kind, String name) {
        return all(kind).stream()
                .filter(object -> object.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The chart rendered no " + kind + " " + name));
    }

    JsonNode memberTemplate() {
        return get("StatefulSet", NAME).at("/spec/template");
    }

    JsonNode clientTemplate() {
        return get("Deployment", CLIENTS).at("/spec/template");
    }

    /** The Spring properties that a pod template carries. */
    static String settings(JsonNode template) {
        return template.at("/metadata/annotations").path("raftify/settings").asString();
    }
}
