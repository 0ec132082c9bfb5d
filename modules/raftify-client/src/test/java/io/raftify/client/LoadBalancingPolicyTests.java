package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A customizer chooses how calls are spread over the two members of one name. */
class LoadBalancingPolicyTests {

    private static final String SCHEME = "two-members";

    private final ScriptedMember first = new ScriptedMember();
    private final ScriptedMember second = new ScriptedMember();
    private final NameResolverProvider name = new NameOfBoth();

    @BeforeEach
    void registerName() {
        NameResolverRegistry.getDefaultRegistry().register(name);
    }

    @AfterEach
    void stop() {
        NameResolverRegistry.getDefaultRegistry().deregister(name);
        first.close();
        second.close();
    }

    @Test
    void oneMemberGetsAllCallsByDefault() {
        assertThat(calledMembers(channel -> {})).isOne();
    }

    @Test
    void serviceConfigChoosesThePolicy() {
        Map<String, ?> roundRobin = Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of())));

        assertThat(calledMembers(channel -> channel.defaultServiceConfig(roundRobin)))
                .isEqualTo(2);
    }

    private long calledMembers(Consumer<ManagedChannelBuilder<?>> customizer) {
        try (RaftClient client = new RaftClient(
                List.of(SCHEME + ":///members"),
                InsecureChannelCredentials.create(),
                Duration.ofMinutes(1),
                customizer)) {
            for (int call = 0; call < 200; call++) {
                client.call("a", "[]");
            }
        }
        return Stream.of(first, second)
                .filter(member -> !member.unary.isEmpty())
                .count();
    }

    private final class NameOfBoth extends NameResolverProvider {

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
            if (!SCHEME.equals(target.getScheme())) {
                return null;
            }
            List<EquivalentAddressGroup> addresses = Stream.of(first, second)
                    .map(member -> new EquivalentAddressGroup(
                            member.server.getListenSockets().get(0)))
                    .toList();
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return "members";
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(addresses))
                            .build());
                }

                @Override
                public void shutdown() {}
            };
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest, so that this scheme does not become the default. */
        @Override
        protected int priority() {
            return 0;
        }
    }
}
