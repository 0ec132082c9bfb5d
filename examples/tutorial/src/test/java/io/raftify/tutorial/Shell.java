package io.raftify.tutorial;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.raftify.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.springframework.util.FileSystemUtils;

/** Runs the commands of the guide as its shell functions do, but on free ports and with class directories in place of each jar. */
final class Shell implements AutoCloseable {

    private static final int MEMBERS = 3;
    private static final Pattern BUILD = Pattern.compile("mvn package && cp target/cards\\.jar (build\\d\\.jar)");
    private static final Pattern OTHER = Pattern.compile("(deploy|rm -r|sleep|cat) (\\S+)");
    private static final Pattern PROCESS = Pattern.compile("(start|ready|stop|crash) ([123])(?: (\\S+))?");
    private static final Pattern CALL =
            Pattern.compile("call (\\w+) 'localhost:808([123])(\\S+)'(?: -d '(\\S+)')?(?: \\| grep -o '(.+)')?");

    private final Path directory;
    private final Project project;
    private final Instance.Launcher launcher;
    private final List<Integer> httpPorts = FreePorts.find(MEMBERS);
    private final List<Integer> raftPorts = FreePorts.find(MEMBERS);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Path> jars = new HashMap<>();
    private final Map<Integer, Instance> running = new HashMap<>();

    Shell(Path directory, Project project, Instance.Launcher launcher) {
        this.directory = directory;
        this.project = project;
        this.launcher = launcher;
    }

    /**
     * Returns what the command prints. As the guide tells its reader, a call is repeated after 503 or 504, and after no other answer.
     *
     * @param rejected whether 503 is the expected answer
     */
    String run(String command, boolean rejected) throws IOException {
        Matcher call = CALL.matcher(command);
        if (call.matches()) {
            HttpRequest request = request(
                    call.group(1),
                    Integer.parseInt(call.group(2)),
                    call.group(3),
                    Objects.requireNonNullElse(call.group(4), ""));
            String output = call(request, rejected);
            return call.group(5) == null ? output : grep(call.group(5), output);
        }
        Matcher build = BUILD.matcher(command);
        if (build.matches()) {
            jars.put(build.group(1), project.build(directory.resolve(build.group(1))));
            return "";
        }
        Matcher other = OTHER.matcher(command);
        if (other.matches()) {
            return runOther(other.group(1), other.group(2));
        }
        Matcher process = PROCESS.matcher(command);
        assertThat(process.matches())
                .as("The test knows the command: %s", command)
                .isTrue();
        int member = Integer.parseInt(process.group(2));
        switch (process.group(1)) {
            case "start" -> start(member, process.group(3));
            case "ready" -> awaitReadiness(member);
            case "stop" -> running.remove(member).stop();
            default -> running.remove(member).crash();
        }
        return "";
    }

    private String runOther(String command, String argument) throws IOException {
        Path file = directory.resolve(argument);
        switch (command) {
            case "deploy" -> {
                for (int member = MEMBERS; member >= 1; member--) {
                    running.remove(member).stop();
                    start(member, argument);
                    awaitReadiness(member);
                }
            }
            case "rm -r" -> assertThat(FileSystemUtils.deleteRecursively(file)).isTrue();
            case "cat" -> {
                patiently(argument + " is written").until(() -> Files.exists(file) && Files.size(file) > 0);
                return Guide.read(file);
            }
            default -> {
                // The guide sleeps only before cat, which waits for its file here.
            }
        }
        return "";
    }

    private void start(int member, String jar) throws IOException {
        assertThat(jars).as("The jars that were built").containsKey(jar);
        assertThat(running).as("The running members").doesNotContainKey(member);
        List<String> arguments =
                new ArrayList<>(List.of("--raftify.node-id=n" + member, "--server.port=" + httpPorts.get(member - 1)));
        for (int peer = 1; peer <= MEMBERS; peer++) {
            arguments.add("--raftify.cluster.peers.n" + peer + "=127.0.0.1:" + raftPorts.get(peer - 1));
        }
        running.put(member, launcher.start("n" + member, jars.get(jar), arguments));
    }

    private void awaitReadiness(int member) {
        HttpRequest probe = request("GET", member, "/actuator/health/readiness", "");
        patiently("n" + member + " is ready")
                .failFast(() -> running.get(member).assertAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(probe).statusCode() == 200);
    }

    private String call(HttpRequest request, boolean rejected) {
        List<Integer> repeatAfter = rejected ? List.of(504) : List.of(503, 504);
        HttpResponse<String> response = patiently("An answer to " + request)
                .until(() -> send(request), answer -> !repeatAfter.contains(answer.statusCode()));
        return response.body() + " (HTTP " + response.statusCode() + ")\n";
    }

    private HttpRequest request(String method, int member, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPorts.get(member - 1) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .timeout(Instance.PATIENCE)
                .build();
    }

    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static String grep(String regex, String output) {
        return Pattern.compile(regex)
                .matcher(output)
                .results()
                .map(MatchResult::group)
                .map(match -> match + "\n")
                .collect(joining());
    }

    private static ConditionFactory patiently(String condition) {
        return await(condition).pollInSameThread().pollDelay(Duration.ZERO).atMost(Instance.PATIENCE);
    }

    @Override
    public void close() {
        assertAll(running.values().stream().map(instance -> instance::crash));
    }
}
