package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.PatternMatchUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Uses the release artifacts as an application outside the checkout does, on each supported Spring Boot version.
 *
 * <p>It releases a clone of the working tree with a throwaway key, verifies the signatures, and compares the jars with those of a second
 * build. The application is in {@code src/test/application}.
 */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Runs shell scripts")
class PublicationTests {

    /** The directories of the product, which are at the top level and in {@code modules}. */
    private static final List<String> MODULES = Stream.of(Workspace.CHECKOUT, Workspace.CHECKOUT.resolve("modules"))
            .flatMap(parent -> Stream.of(parent.toFile().listFiles()))
            .filter(module -> new File(module, "pom.xml").exists())
            .map(File::getName)
            .filter(name -> name.startsWith("raftify-") && !name.equals("raftify-bom"))
            .toList();

    private static final String CLI_ARCHIVE = "raftify-cli-" + Workspace.VERSION + "-bin.zip";
    private static final String CHART = "raftify-" + Workspace.VERSION + ".tgz";
    private static final String DEVELOPER = "Build & Test";
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static Workspace workspace;
    private static Path cliHome;
    private static ThrowawayKey key;
    private static String rebuildOutput;

    @TempDir
    Path directory;

    @BeforeAll
    static void release(@TempDir Path root) throws Exception {
        Workspace.assumeInstalled("gpg");
        Workspace.assumeInstalled("helm");
        key = ThrowawayKey.generate(root.resolve("key"), DEVELOPER + " <test@example.com>", "");
        workspace = new Workspace(root);
        workspace.cloneCheckout();
        workspace.buildRelease(key);
        rebuildOutput = workspace.installAndRebuild(MODULES);
        // Unlike the JDK, unzip restores the launcher's executable bit.
        Workspace.run(
                "unzip",
                root,
                List.of("unzip", workspace.release().resolve(CLI_ARCHIVE).toString(), "-d", "my tools"));
        cliHome = root.resolve("my tools/raftify-cli-" + Workspace.VERSION);
    }

    @Test
    void onlyProductModulesAreDeployed() {
        assertThat(workspace.repository().resolve("io/raftify").toFile().list())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(MODULES.stream(), Stream.of("raftify-parent", "raftify-bom"))
                                .toList());
    }

    @Test
    void everyFileOfTheBundleHasASignatureAndChecksums() throws Exception {
        Map<String, byte[]> files = Archives.read(workspace.repository(), name -> !name.matches(".*\\.(asc|md5|sha1)"));

        assertThat(files).hasSizeGreaterThan(4 * MODULES.size());
        for (Map.Entry<String, byte[]> entry : files.entrySet()) {
            Path file = workspace.repository().resolve(entry.getKey());
            assertThat(entry.getKey()).matches("io/raftify/([a-z-]+)/(" + Workspace.VERSION + ")/\\1-\\2[^/]+");
            assertThat(key.hasSigned(file)).as("signature of %s", file).isTrue();
            for (String algorithm : List.of("md5", "sha1")) {
                byte[] digest = MessageDigest.getInstance(algorithm).digest(entry.getValue());
                assertThat(Path.of(file + "." + algorithm))
                        .hasContent(HexFormat.of().formatHex(digest));
            }
        }
    }

    @Test
    void bundleArchiveAndChartAreSigned() throws Exception {
        for (String name : List.of("raftify-" + Workspace.VERSION + "-bundle.zip", CLI_ARCHIVE, CHART)) {
            assertThat(key.hasSigned(workspace.release().resolve(name)))
                    .as(name)
                    .isTrue();
        }

        Files.copy(workspace.release().resolve(CHART + ".asc"), directory.resolve("other.asc"));
        assertThat(key.hasSigned(Files.writeString(directory.resolve("other"), "other content")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftify-parent", "raftify-bom"})
    void pomsWithoutAParentHaveWhatMavenCentralRequires(String module) throws Exception {
        assertThat(inPom(module, "version")).isEqualTo(Workspace.VERSION);
        assertThat(inPom(module, "url")).isEqualTo(Workspace.REPOSITORY_URL);
        assertThat(inPom(module, "scm/url")).isEqualTo(Workspace.REPOSITORY_URL);
        assertThat(inPom(module, "scm/connection")).isEqualTo("scm:git:" + Workspace.REPOSITORY_URL);
        assertThat(inPom(module, "developers/developer/name")).isEqualTo(DEVELOPER);
        assertThat(inPom(module, "developers/developer/email")).isEqualTo("test@example.com");
        for (String element : List.of("name", "description", "licenses/license/name", "licenses/license/url")) {
            assertThat(inPom(module, element)).as(element).isNotBlank();
        }
    }

    @Test
    void modulesHaveANameAndInheritFromTheReleasedParent() throws Exception {
        for (String module : MODULES) {
            assertThat(inPom(module, "parent/version")).as(module).isEqualTo(Workspace.VERSION);
            assertThat(inPom(module, "name")).as(module).isNotBlank();
            assertThat(inPom(module, "description")).as(module).isNotBlank();
            assertThat(sbom(module).findValuesAsString("purl")).as(module).noneMatch(purl -> purl.contains("SNAPSHOT"));
        }
    }

    @Test
    void twoBuildsOfOneCommitGiveIdenticalJars() throws IOException {
        Map<String, byte[]> jars = Archives.read(workspace.repository(), name -> name.endsWith(".jar"));
        List<String> different = new ArrayList<>();
        for (String name : jars.keySet()) {
            if (Files.mismatch(
                            workspace.repository().resolve(name),
                            workspace.rebuilt().resolve(name))
                    != -1) {
                different.add(name);
            }
        }
        Path archive = workspace.rebuilt().resolve(Path.of("io/raftify/raftify-cli", Workspace.VERSION, CLI_ARCHIVE));

        assertThat(jars).hasSizeGreaterThan(3 * MODULES.size());
        assertThat(different).isEmpty();
        assertThat(Files.mismatch(workspace.release().resolve(CLI_ARCHIVE), archive))
                .isEqualTo(-1);
    }

    @Test
    void newCommitRebuildsNoJarBelowTheAutoConfiguration() {
        String suffix = "-" + Workspace.VERSION + ".jar";

        assertThat(rebuildOutput.lines().filter(line -> line.contains("Building jar")))
                .anyMatch(line -> line.endsWith("raftify-autoconfigure" + suffix))
                .noneMatch(line -> line.endsWith("raftify-core" + suffix) || line.endsWith("raftify-spring" + suffix));
    }

    @Test
    void chartHasTheVersion() throws Exception {
        assertThat(Workspace.run("helm", workspace.release(), List.of("helm", "show", "chart", CHART))
                        .lines())
                .contains("version: " + Workspace.VERSION);
    }

    @Test
    void cliShowsTheVersionAndTheCommit() throws Exception {
        assertThat(Workspace.run(
                                "version",
                                directory,
                                List.of(cliHome.resolve("bin/raftify").toString(), "--version"))
                        .lines())
                .contains("raftify " + Workspace.VERSION + " (commit " + workspace.releasedCommit() + ")");
    }

    @Test
    void bomManagesEveryModuleAndNothingElse() throws IOException {
        assertThat(find("<artifactId>(.*)</artifactId>", workspace.artifact("raftify-bom", ".pom")))
                .filteredOn(name -> !name.equals("raftify-bom"))
                .containsExactlyInAnyOrderElementsOf(MODULES);
    }

    @ParameterizedTest
    @CsvSource({".jar, .class", "-sources.jar, .java", "-javadoc.jar, .html"})
    void jarsHaveContentLicenseAndNotice(String suffix, String content) throws IOException {
        for (String module : MODULES) {
            Map<String, byte[]> files = Archives.read(workspace.artifact(module, suffix), name -> true);
            for (String name : List.of("LICENSE", "NOTICE")) {
                assertThat(files.get("META-INF/" + name))
                        .as("%s in %s", name, module)
                        .isEqualTo(Files.readAllBytes(Path.of("../..", name)));
            }
            boolean hasSources = !module.endsWith("-starter") && !module.equals("raftify-asm");
            if (hasSources) {
                assertThat(files.keySet()).as(module).anyMatch(name -> name.endsWith(content));
            }
        }
    }

    @Test
    void noticeNamesEveryChangedEngineClass() throws IOException {
        assertThat(Files.readString(Path.of("../../NOTICE")))
                .contains(
                        Archives.read(Path.of("../../modules/raftify-jraft/src/main/java"), name -> true)
                                .keySet()
                                .stream()
                                .map(name -> name.replace(".java", "").replace('/', '.'))
                                .toList());
    }

    @Test
    void sbomsNameTheEngineWhereAModuleBringsIt() throws IOException {
        List<String> engine = List.of(
                "pkg:maven/com.alipay.sofa/jraft-core@1.4.1?type=jar",
                "pkg:maven/com.alipay.sofa/bolt@1.6.12?type=jar");
        for (String module : MODULES) {
            JsonNode sbom = sbom(module);
            boolean bringsEngine = !module.startsWith("raftify-client") && !module.equals("raftify-asm");
            List<String> expected = bringsEngine ? engine : List.of();

            assertThat(sbom.path("components").findValuesAsString("purl"))
                    .as(module)
                    .isNotEmpty()
                    .filteredOn(purl -> purl.contains("com.alipay"))
                    .isEqualTo(expected);
            assertThat(sbom.path("dependencies")
                            .valueStream()
                            .filter(node -> node.path("ref").asString().contains("/raftify-jraft@"))
                            .flatMap(node -> node.path("dependsOn").valueStream())
                            .map(JsonNode::asString))
                    .as(module)
                    .containsAll(expected);
        }
    }

    @Test
    void engineJarIdentifiesTheEngine() throws IOException {
        assertThat(Archives.read(workspace.artifact("raftify-jraft", ".jar"), name -> true))
                .containsKey("META-INF/maven/com.alipay.sofa/jraft-core/pom.properties");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftify-asm", "raftify-spring", "raftify-client-spring-boot-starter"})
    void sbomsNameTheRelocatedAsm(String module) throws IOException {
        assertThat(sbom(module).path("components").findValuesAsString("purl"))
                .filteredOn(purl -> purl.startsWith("pkg:maven/org.ow2.asm/"))
                .map(purl -> purl.replaceAll(".*/|@.*", ""))
                .containsExactlyInAnyOrder("asm", "asm-tree", "asm-analysis");
    }

    @Test
    void relocatedAsmHasItsLicenseAndNoClassInThePublishedPackage() throws IOException {
        assertThat(Archives.read(workspace.artifact("raftify-asm", ".jar"), name -> true)
                        .keySet())
                .contains("io/raftify/asm/tree/analysis/Analyzer.class", "META-INF/LICENSE-ASM")
                .noneMatch(name -> name.startsWith("org/"));
    }

    @Test
    void starterBringsOneVersionOfAsm() throws IOException {
        assertThat(sbom("raftify-spring-boot-starter").findValuesAsString("purl").stream()
                        .filter(purl -> purl.startsWith("pkg:maven/org.ow2.asm/"))
                        .map(purl -> purl.substring(purl.indexOf('@')))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void cliArchiveCreditsEveryBundledLibrary() throws IOException {
        String[] credited = find("\\[(.+?)]", cliHome.resolve("THIRD-PARTY")).toArray(String[]::new);

        assertThat(Archives.read(cliHome.resolve("lib/raftify-cli.jar"), name -> name.endsWith(".jar"))
                        .keySet())
                .isNotEmpty()
                .map(name -> name.replaceAll(".*/|-\\d.*", ""))
                .filteredOn(name -> !name.startsWith("raftify-") && !PatternMatchUtils.simpleMatch(credited, name))
                .isEmpty();
        assertThat(cliHome.resolve("LICENSE")).isNotEmptyFile();
        assertThat(cliHome.resolve("NOTICE")).isNotEmptyFile();
    }

    @Test
    void windowsLauncherHasWindowsLineEndings() {
        assertThat(cliHome.resolve("bin/raftify.cmd")).content().startsWith("@echo off\r\n");
    }

    @Test
    void launcherExplainsAWrongJavaHome() throws Exception {
        ProcessBuilder launcher = Workspace.process(
                directory, List.of(cliHome.resolve("bin/raftify").toString()));
        launcher.environment().put("JAVA_HOME", directory.toString());
        Path log = Workspace.newLog("no-java");

        assertThat(Jvm.succeeds(launcher, log)).isFalse();
        assertThat(log).content().contains("Set JAVA_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.0.10", "4.1.0", "4.1.3", "4.2.0"})
    void mavenApplicationRunsThreeMembers(String boot) throws Exception {
        assertClusterWorks(
                "maven-" + boot,
                boot,
                workspace.releasedCommit(),
                List.of(JAVA, "-jar", workspace.buildWithMaven(boot, true).toString()));
    }

    @Test
    void gradleApplicationRunsThreeMembers() throws Exception {
        Workspace.assumeInstalled("gradle");

        assertClusterWorks(
                "gradle",
                "4.1.3",
                workspace.installedCommit(),
                List.of(workspace.buildWithGradle("4.1.3").toString()));
    }

    @Test
    void olderSpringBootFailsWithTheRequiredVersion() throws Exception {
        Path jar = workspace.buildWithMaven("3.5.16", false);
        Path log = Workspace.newLog("older-boot");

        assertThat(Jvm.succeeds(
                        Workspace.process(directory, List.of(JAVA, "-jar", jar.toString(), "--server.port=0")), log))
                .isFalse();
        assertThat(log).content().contains("Spring Boot 4.0").doesNotContain("NoClassDefFoundError");
    }

    private void assertClusterWorks(String name, String boot, String commit, List<String> launcher) throws Exception {
        try (ShopCluster cluster = new ShopCluster()) {
            cluster.start(name, launcher, directory);
            assertThat(cluster.output(0)).contains("(v" + boot + ")").doesNotContain("is not checked");
            JsonNode product = cluster.get(0, "/actuator/raft").path("raftify");
            assertThat(product.path("version").asString()).isEqualTo(Workspace.VERSION);
            assertThat(product.path("commit").asString()).isEqualTo(commit);

            assertThat(cluster.http(0).json("POST", "/stock/pen?quantity=5").asInt())
                    .isEqualTo(5);
            assertThat(cluster.get(2, "/stock/pen").asInt()).isEqualTo(5);
            assertThat(cluster.get(0, "/actuator/metrics").toString())
                    .contains("\"raftify.has.leader\"", "\"http.server.requests\"")
                    .doesNotContain("\"raftify.command\"");
            assertThat(cluster.get(0, "/actuator/raftconsole?part=data").path("members"))
                    .hasSize(3);
            assertThat(cluster.http(0).send("GET", "/actuator/raftconsole").body())
                    .contains("raftify console");

            Path cli = Files.createSymbolicLink(directory.resolve("raftify"), cliHome.resolve("bin/raftify"));
            assertThat(Workspace.run(
                            name + "-cli",
                            directory,
                            List.of(
                                    cli.toString(),
                                    "members",
                                    "--at",
                                    "http://127.0.0.1:" + cluster.http(1).port())))
                    .contains("n0", "n1", "n2");

            cluster.kill(0);
            assertThat(cluster.get(1, "/stock/pen").asInt()).isEqualTo(5);
            assertThat(cluster.http(2).json("POST", "/stock/pen?quantity=2").asInt())
                    .isEqualTo(7);

            cluster.kill(1);
            HttpResponse<String> unavailable = cluster.http(2).send("GET", "/stock/pen");
            assertThat(unavailable.statusCode()).isEqualTo(503);
            assertThat(unavailable.headers().firstValue("Content-Type")).contains("application/problem+json");
        }
    }

    private static String inPom(String module, String path) throws Exception {
        File pom = workspace.artifact(module, ".pom").toFile();
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "/project/" + path,
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(pom));
    }

    private static JsonNode sbom(String module) throws IOException {
        return JsonMapper.shared().readTree(Files.readString(workspace.artifact(module, "-cyclonedx.json")));
    }

    private static List<String> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
