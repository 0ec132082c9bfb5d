package io.raftify.coordination;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class WallsTests {

    @Test
    void onlyTheWiringAndTheEndpointUseMoreThanAnnotationsAndTheNodeApi() {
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
