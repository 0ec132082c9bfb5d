package io.raftify.test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeJars;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@ArchTag("extended")
@AnalyzeClasses(
        packages = "io.raftify.test",
        importOptions = {DoNotIncludeJars.class, DoNotIncludeTests.class})
class WallsTests {

    @ArchTest
    static final ArchRule only_the_test_doubles_know_how_members_are_made = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftify.test.network..")
            .and()
            .haveNameNotMatching("io\\.raftify\\.test\\.(InProcessMember|RecordedData|CrashableStore)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.raftify.engine..", "io.raftify.member..", "io.raftify.storage..", "io.raftify.transport..")
            .because("the others break members through what the doubles offer for it");

    @ArchTest
    static final ArchRule no_engine_no_log_no_network = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftify.test.network..")
            .and()
            .haveNameNotMatching("io\\.raftify\\.test\\.CrashableStore(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.alipay..", "io.grpc..", "io.netty..", "com.google.protobuf..");
}
