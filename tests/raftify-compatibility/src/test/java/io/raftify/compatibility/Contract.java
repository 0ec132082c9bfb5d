package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.ApplicationContext;

/**
 * Describes what users depend on beyond Java signatures, one fact per line. Facts are worded so that an addition adds lines and an
 * incompatible change removes at least one.
 */
final class Contract {

    private Contract() {}

    /** Describes the version on this JVM's class path, with a member that runs in {@code work}. */
    static Set<String> describe(Set<String> apiClassFiles, Path work) throws Exception {
        Set<String> facts = new TreeSet<>();
        DeclarationFacts.collect(apiClassFiles, facts);
        PropertyFacts.collect(facts);
        CliFacts.collect(facts);
        GrpcFacts.collect(facts);
        try (LocalCluster cluster = new LocalCluster(work)) {
            cluster.start(
                    "n1",
                    List.of("n1"),
                    "--spring.main.web-application-type=servlet",
                    "--raftify.storage.type=file",
                    "--raftify.backup.location=" + work.resolve("backups").toAbsolutePath(),
                    InvoiceDesk.OPTION);
            ApplicationContext context = cluster.context("n1");
            cluster.ledger("n1").post("key", BigDecimal.ONE, null);
            Features features = context.getBean(Features.class);
            features.use("key", Features.FOREVER);
            features.hold("key");
            InvoiceDesk desk = context.getBean(InvoiceDesk.class);
            desk.use("key");
            await().atMost(LocalCluster.TIMEOUT).until(() -> desk.isSettled(1));
            RouteFacts.collect(context, facts);
            MeterFacts.collect(context, facts);
        }
        return facts;
    }
}
