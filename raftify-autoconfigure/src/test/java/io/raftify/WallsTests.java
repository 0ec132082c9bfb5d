package io.raftify;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.raftify.autoconfigure.RaftResponses;
import org.springframework.boot.autoconfigure.AutoConfiguration;

@ArchTag("extended")
@AnalyzeClasses(
        packages = "io.raftify",
        importOptions = {WallsTests.ThisModule.class, DoNotIncludeTests.class})
class WallsTests {

    /** Others are jars in some builds and directories in others. */
    static final class ThisModule implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return location.contains("raftify-autoconfigure");
        }
    }

    @ArchTest
    static final ArchRule of_the_internals_of_replication_only_the_hooks_for_boot_are_used = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.raftify.replication.*..")
                    .and(resideOutsideOfPackage("io.raftify.replication.observe"))
                    .and(resideOutsideOfPackage("io.raftify.replication.events"))
                    .and(not(name("io.raftify.replication.outcome.BusinessExceptions")))
                    .and(not(name("io.raftify.replication.call.CallProgress")))
                    .and(resideOutsideOfPackage("io.raftify.replication.remote"))
                    .and(not(name("io.raftify.replication.support.RestoreRehearsal")))
                    .and(not(name("io.raftify.replication.support.DevToolsRun")))
                    .and(resideOutsideOfPackage("io.raftify.replication.client"))
                    .and(not(name("io.raftify.replication.scan.ResolvedNode")))
                    .and(not(name("io.raftify.replication.scan.LeaderOnlyCheck"))));

    @ArchTest
    static final ArchRule actuate_looks_at_a_member_and_knows_nothing_of_beans = noClasses()
            .that()
            .resideInAPackage("io.raftify.actuate..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftify.replication..", "io.raftify.autoconfigure..");

    @ArchTest
    static final ArchRule only_the_members_front_is_seen = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.raftify.engine..", "io.raftify.member..", "io.raftify.storage..", "io.raftify.transport..")
            .because("Spring connects, the member runs, the engine decides");

    @ArchTest
    static final ArchRule no_engine_no_log_no_network =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("com.alipay..", "io.netty..");

    @ArchTest
    static final ArchRule only_the_service_for_other_programs_speaks_grpc = noClasses()
            .that()
            .resideOutsideOfPackages("io.raftify.service..", "io.raftify.clientmode..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.raftify.client..", "io.raftify.service..")
                    // This table uses no gRPC.
                    .and(not(name("io.raftify.client.RemovedProperty"))));

    @ArchTest
    static final ArchRule micrometer_stays_in_actuate = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftify.actuate..")
            .and()
            .doNotHaveSimpleName("RaftifyMetricsAutoConfiguration")
            .and()
            .doNotHaveSimpleName("RaftifyMonitoringAutoConfiguration")
            .and()
            .haveNameNotMatching(".*\\.RemoteTraces.*")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.micrometer..")
            .because("the auto-configuration hands the registry over and calls nothing on it");

    @ArchTest
    static final ArchRule auto_configurations_are_public_and_final = classes()
            .that()
            .areAnnotatedWith(AutoConfiguration.class)
            .should()
            .bePublic()
            .andShould()
            .haveModifier(JavaModifier.FINAL);

    @ArchTest
    static final ArchRule auto_configurations_have_no_public_methods = methods()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage("io.raftify.autoconfigure..")
            .and()
            .areDeclaredInClassesThat()
            .areAnnotatedWith(AutoConfiguration.class)
            .should()
            .notBePublic();

    @ArchTest
    static final ArchRule what_is_not_an_auto_configuration_stays_in_its_room = classes()
            .that()
            .resideInAPackage("io.raftify.autoconfigure..")
            .and()
            .areNotAnnotatedWith(AutoConfiguration.class)
            .and()
            .areNotAnnotations()
            .and()
            .doNotBelongToAnyOf(RaftResponses.class)
            .should()
            .notBePublic();

    @ArchTest
    static final ArchRule no_cycles =
            slices().matching("io.raftify.(*)..").should().beFreeOfCycles();
}
