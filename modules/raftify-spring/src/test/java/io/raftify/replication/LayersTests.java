package io.raftify.replication;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftify.convert.ValueConverter;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the package structure that docs/contributing/architecture.md describes. */
@Tag("extended")
@NullMarked
class LayersTests {

    private static final String ROOT = "io.raftify.replication";
    private static final String API = "API";
    private static final String ENTRY_POINTS = "entry points";
    private static final int MAX_ENTRY_POINTS = 5;
    private static final Path VALUE_SOURCES = Path.of("../raftify-state/src/main/java/io/raftify/replication");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\{@code (\\w+)}");

    /** From the bottom up. A package may use those of the layers below it. */
    private static final List<Set<String>> LAYERS = List.of(
            Set.of("kotlin", "hash"),
            Set.of("bytecode"),
            Set.of("types"),
            Set.of("types.kotlin"),
            Set.of("encoding"),
            Set.of("encoding.containers"),
            Set.of("encoding.schema"),
            Set.of("encoding.exact"),
            Set.of("encoding.format"),
            Set.of("encoding.change", "encoding.certain"),
            Set.of("stored.keys"),
            Set.of("stored.index"),
            Set.of("graph", "stored"),
            Set.of("state", "undo"),
            Set.of("support", "wire", "analysis", "agreement", "coroutines"),
            Set.of("upgrade", "refresh"),
            Set.of("divergence"),
            Set.of("deploy"),
            Set.of(API),
            Set.of("model", "json"),
            Set.of("advice", "codec", "observe", "timers"),
            Set.of("scan"),
            Set.of("atomic"),
            Set.of("isolation", "admission"),
            Set.of("outcome", "events", "lost"),
            Set.of("replay"),
            Set.of("apply"),
            Set.of("call", "journal"),
            Set.of("client", "remote"),
            Set.of(ENTRY_POINTS));

    /** Released names keep these in one package with the API, which is everything else in it. */
    private static final Set<String> ENTRY_POINT_CLASSES = Set.of(
            "CommandOutcomes",
            "EventDelivery",
            "HistoryGuard",
            "HoldBack",
            "ImportReplicatedBean",
            "ImportedBeans",
            "JsonCalls",
            "PendingTimers",
            "ReplicatedBeans",
            "ReplicatedFields",
            "ReplicatedStateMachine",
            "ReplicationConfiguration",
            "ReplicationParts",
            "ShutdownSnapshot",
            "StreamedCallsFactory");

    private static final JavaClasses MODULES = new ClassFileImporter()
            .importUrls(List.of(locationOf(ReplicatedBeans.class), locationOf(ValueConverter.class)));

    @Test
    void everyPackageHasALayer() {
        assertThat(replication().map(LayersTests::partOf).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        LAYERS.stream().flatMap(Set::stream).toList());
    }

    @Test
    void packagesUseOnlyLowerLayers() {
        assertThat(replication()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(LayersTests::isUpwardOrSideways)
                        .map(Dependency::getDescription))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "encoding",
                "encoding.containers",
                "encoding.schema",
                "encoding.exact",
                "encoding.format",
                "encoding.change",
                "encoding.certain",
                "graph",
                "types",
                "types.kotlin",
                "kotlin",
                "hash"
            })
    void valuesAreUsedThroughTheClassesThatTheirCommentsName(String part) throws IOException {
        Path comment = VALUE_SOURCES.resolve(part.replace('.', '/')).resolve("package-info.java");
        String text = Files.readString(comment).split("<p>Entry point", 2)[1];
        String entryPoints = text.split("<p>", 2)[0];

        assertThat(classesNamedIn(entryPoints)).hasSizeBetween(1, MAX_ENTRY_POINTS);
        assertThat(replication()
                        .filter(type -> !partOf(type).matches("encoding.*|graph|types.*|kotlin|hash"))
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                        .filter(target -> target.getPackageName().equals(ROOT + "." + part))
                        .map(LayersTests::topLevelName)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(classesNamedIn(text));
    }

    private static List<String> classesNamedIn(String comment) {
        return NAMED_CLASS.matcher(comment).results().map(name -> name.group(1)).toList();
    }

    @Test
    void entryPointsHaveNoCycles() {
        slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return type.getPackageName().equals(ROOT)
                                        && partOf(type).equals(ENTRY_POINTS)
                                        // It and its registrar must name each other.
                                        && !topLevelName(type).equals("ImportReplicatedBean")
                                ? SliceIdentifier.of(topLevelName(type))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return ENTRY_POINTS;
                    }
                })
                .should()
                .beFreeOfCycles()
                .check(MODULES);
    }

    @Test
    void onlyRemoteCallsUseGrpc() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + ".client", ROOT + ".remote", ROOT + ".watch")
                .and()
                .doNotHaveSimpleName("ClientCustomizer")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.grpc..")
                .check(MODULES);
    }

    @Test
    void moduleUsesOnlySpringAndTheApiOfAMember() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.springframework.boot..",
                        "io.micrometer..",
                        "io.netty..",
                        "com.alipay..",
                        "io.raftify.engine..",
                        "io.raftify.member..",
                        "io.raftify.storage..",
                        "io.raftify.transport..")
                .check(MODULES);
        slices().matching("io.raftify.(*)..").should().beFreeOfCycles().check(MODULES);
    }

    @Test
    void valuesAndStateDoNotUseTheApplicationContext() {
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".encoding..", ROOT + ".state")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.springframework.aop..", "org.springframework.beans..", "org.springframework.context..")
                .check(MODULES);
    }

    @Test
    void classFilesAreNotReadWithTheApplicationsAsm() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.objectweb.asm..")
                .because("the application's dependencies choose its version, which may be too old for the JDK")
                .check(MODULES);
    }

    @Test
    void onlyBytecodeAndAnalysisReadClassFilesAndTheyDoNotUseTheMember() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + ".bytecode", ROOT + ".analysis")
                .and()
                // It only writes class files.
                .doNotHaveFullyQualifiedName(ROOT + ".undo.Facades")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.raftify.asm..")
                .check(MODULES);
        noClasses()
                .that()
                .resideInAnyPackage(ROOT + ".bytecode", ROOT + ".analysis")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.raftify.node..", "io.raftify.seam..")
                .check(MODULES);
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static Stream<JavaClass> replication() {
        return MODULES.stream().filter(type -> type.getPackageName().startsWith(ROOT));
    }

    private static boolean isUpwardOrSideways(Dependency dependency) {
        JavaClass target = dependency.getTargetClass().getBaseComponentType();
        if (!target.getPackageName().startsWith(ROOT)) {
            return false;
        }
        String from = partOf(dependency.getOriginClass());
        String to = partOf(target);
        return !from.equals(to) && layerOf(to) >= layerOf(from);
    }

    private static int layerOf(String part) {
        for (int layer = 0; layer < LAYERS.size(); layer++) {
            if (LAYERS.get(layer).contains(part)) {
                return layer;
            }
        }
        throw new AssertionError(
                "The package '" + part + "' has no layer. Add it here and to docs/contributing/architecture.md.");
    }

    private static String partOf(JavaClass type) {
        if (!type.getPackageName().equals(ROOT)) {
            return type.getPackageName().substring(ROOT.length() + 1);
        }
        return ENTRY_POINT_CLASSES.contains(topLevelName(type)) ? ENTRY_POINTS : API;
    }

    private static String topLevelName(JavaClass type) {
        return type.getEnclosingClass().map(LayersTests::topLevelName).orElse(type.getSimpleName());
    }
}
