package io.raftify;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeJars;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ArrayList;
import java.util.List;

@ArchTag("extended")
@AnalyzeClasses(
        packages = "io.raftify",
        importOptions = {DoNotIncludeJars.class, DoNotIncludeTests.class})
class WallsTest {

    /** The subpackages of {@code member}, lowest first. {@code member} itself is above them all. */
    private static final List<String> MEMBER_LAYERS = List.of(
            "wire",
            "common",
            "consensus",
            "dedup",
            "apply",
            "peers",
            "overload",
            "calls",
            "progress",
            "membership",
            "recovery",
            "compaction",
            "standby",
            "running",
            "repair");

    @ArchTest
    static final ArchRule annotations_know_nobody = noClasses()
            .that()
            .resideInAPackage("io.raftify.annotation..")
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages("java..", "io.raftify.annotation..", "org.jspecify..")
            .because("a user's domain classes see nothing but the annotations");

    @ArchTest
    static final ArchRule the_node_names_no_technology = noClasses()
            .that()
            .resideInAPackage("io.raftify.node..")
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                    "java..", "javax.net.ssl..", "io.raftify.node..", "io.raftify.annotation..", "org.jspecify..")
            .because("the engine, the log and the network can be replaced without a user's noticing");

    @ArchTest
    static final ArchRule seamUsesOnlyTheApi = noClasses()
            .that()
            .resideInAPackage("io.raftify.seam..")
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages("java..", "io.raftify.seam..", "io.raftify.node..", "org.jspecify..")
            .because("the Spring modules see a member through it, and must see nothing behind it");

    @ArchTest
    static final ArchRule the_engine_is_driven_from_one_room = noClasses()
            .that()
            .resideInAPackage("io.raftify..")
            .and()
            .resideOutsideOfPackages("io.raftify.engine..", "io.raftify.storage..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.alipay.sofa..")
            .because("what is true of the engine is kept in one place, and the transport carries only bytes");

    @ArchTest
    static final ArchRule a_member_does_not_know_its_engine = noClasses()
            .that()
            .resideInAPackage("io.raftify.member..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftify.engine..")
            .because("the rules of a member hold on every engine behind its port");

    @ArchTest
    static void memberPackagesUseOnlyLowerLayers(JavaClasses classes) {
        List<String> upToHere = new ArrayList<>();
        for (String layer : MEMBER_LAYERS) {
            String name = "io.raftify.member." + layer + "..";
            upToHere.add(name);
            noClasses()
                    .that()
                    .resideInAPackage(name)
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.raftify.member..")
                            .and(resideOutsideOfPackages(upToHere.toArray(String[]::new))))
                    .check(classes);
        }
        upToHere.add("io.raftify.member");
        classes()
                .that()
                .resideInAPackage("io.raftify.member..")
                .should()
                .resideInAnyPackage(upToHere.toArray(String[]::new))
                .because("a new package needs its place in MEMBER_LAYERS")
                .check(classes);
    }

    @ArchTest
    static final ArchRule engineUsesNoUpperMemberLayer = noClasses()
            .that()
            .resideInAPackage("io.raftify.engine..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(MEMBER_LAYERS.stream()
                    .dropWhile(layer -> !layer.equals("peers"))
                    .map(layer -> "io.raftify.member." + layer + "..")
                    .toArray(String[]::new))
            .because("the engine reaches a running member only through Replica and PeerRules");

    @ArchTest
    static final ArchRule grpc_stays_in_its_room = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftify.transport.grpc..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.netty..");

    @ArchTest
    static final ArchRule storage_and_transport_do_not_know_members_nor_engines = noClasses()
            .that()
            .resideInAnyPackage("io.raftify.storage..", "io.raftify.transport..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftify.engine..", "io.raftify.member..", "io.raftify.seam..");

    @ArchTest
    static final ArchRule storage_does_not_know_transport = noClasses()
            .that()
            .resideInAPackage("io.raftify.storage..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftify.transport..");

    @ArchTest
    static final ArchRule transport_does_not_know_storage = noClasses()
            .that()
            .resideInAPackage("io.raftify.transport..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftify.storage..");

    @ArchTest
    static final ArchRule no_spring_in_the_core =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.springframework..", "io.micrometer..");

    @ArchTest
    static final ArchRule no_package_cycles =
            slices().matching("io.raftify.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule names_say_what_a_class_is_for = classes()
            .that()
            .resideOutsideOfPackages("..wire..", "io.raftify.v1..")
            .should()
            .haveSimpleNameNotEndingWith("Impl")
            .andShould()
            .haveSimpleNameNotEndingWith("Util")
            .andShould()
            .haveSimpleNameNotEndingWith("Utils")
            .andShould()
            .haveSimpleNameNotEndingWith("Manager")
            .andShould()
            .haveSimpleNameNotEndingWith("Helper");
}
