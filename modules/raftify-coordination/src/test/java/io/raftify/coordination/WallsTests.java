package io.raftify.coordination;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class WallsTests {

    @Test
    void onlyTheWiringAndTheEndpointUseMoreThanAnnotationsAndTheNodeApi() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        noClasses()
                .that()
                .doNotBelongToAnyOf(
                        RaftifyCoordinationAutoConfiguration.class,
                        CoordinationState.class,
                        RaftLocksEndpoint.class,
                        ClientAccess.class,
                        LockNotices.class)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.raftify\\.(?!annotation|node|internal|coordination|replication\\.StoredMap$).*")
                .check(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackagesOf(RaftLocks.class));
    }
}
