package io.raftify.sample;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.testing.LocalMembers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

/** Several real contexts of the sample in one JVM, each a member with its own REST port. */
public final class MembersInOneJvm implements AutoCloseable {

    static {
        // They start at once, and Boot would set Logback up from each of them.
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    private final LocalMembers<ConfigurableApplicationContext> members = new LocalMembers<>();
    private final List<String> ids;
    private final Path work;
    private final List<String> more;

    /** @param more further command-line arguments of every member */
    public MembersInOneJvm(int size, Path work, String... more) {
        this.work = work;
        this.more = List.of(more);
        this.ids = LocalMembers.ids(size);
    }

    public List<String> ids() {
        return ids;
    }

    public void startAll() {
        LocalMembers.together(ids, this::start);
    }

    public void start(String id, String... own) {
        List<String> args = new ArrayList<>(List.of("--spring.profiles.active=" + id, "--server.port=0"));
        args.addAll(more);
        args.addAll(List.of(own));
        SpringApplicationBuilder builder =
                new SpringApplicationBuilder(SampleApplication.class).registerShutdownHook(false);
        members.start(id, () -> builder.run(members.arguments(id, work.resolve(id), ids, args)));
    }

    public void stop(String id) {
        members.stop(id);
    }

    String url(String id) {
        return "http://127.0.0.1:" + members.context(id).getEnvironment().getRequiredProperty("local.server.port");
    }

    public NodeStatus status(String id) {
        return members.context(id).getBean(RaftNode.class).status();
    }

    /** Sells through the bean of that member and returns the ticket. */
    public long sell(String id, int show, int seat, String orderId) {
        return boxOffice(id).sell(show, seat, orderId, "caller", null).ticket();
    }

    /** Returns a seat through the bean of that member. */
    public boolean refund(String id, int show, int seat, String orderId) {
        return boxOffice(id).refund(show, seat, orderId, null);
    }

    BoxOffice boxOffice(String id) {
        return members.context(id).getBean(BoxOffice.class);
    }

    @Override
    public void close() {
        LocalMembers.together(ids, members::stop);
    }
}
