package io.raftify.test.containers;

import io.raftify.connection.RaftConnectionDetails;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Serves {@code @ServiceConnection}. Spring Boot skips this factory if Testcontainers is missing. */
final class ClusterConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<RaftClusterContainer, RaftConnectionDetails> {

    @Override
    protected RaftConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<RaftClusterContainer> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<RaftClusterContainer>
            implements RaftConnectionDetails {

        Details(ContainerConnectionSource<RaftClusterContainer> source) {
            super(source);
        }

        @Override
        public List<String> getMembers() {
            return getContainer().addresses();
        }

        @Override
        public String getClusterName() {
            return "";
        }

        @Override
        public boolean isPlaintext() {
            return true;
        }
    }
}
