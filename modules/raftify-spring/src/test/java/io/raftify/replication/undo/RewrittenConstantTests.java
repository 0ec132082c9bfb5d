package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;

/** An inner command assigns unmodifiable collections before it throws. A restored member has other classes with the same elements. */
@NullMarked
class RewrittenConstantTests {

    static class Profile {

        private final ObjectProvider<Profile> self;

        @ReplicatedState
        List<String> list = List.of();

        @ReplicatedState
        List<String> singleton = List.of();

        @ReplicatedState
        Set<String> set = Set.of();

        @ReplicatedState
        Map<String, Integer> map = Map.of();

        @ReplicatedState
        int refusals;

        Profile(ObjectProvider<Profile> self) {
            this.self = self;
        }

        @ReplicatedCommand("profile.assign")
        public void assign(List<String> flags, boolean refuses) {
            list = ImmutableList.copyOf(flags);
            singleton = Collections.singletonList("flag");
            set = ImmutableSet.copyOf(flags);
            map = ImmutableMap.of("flags", flags.size());
            if (refuses) {
                throw new IllegalStateException("refused");
            }
        }

        @ReplicatedCommand("profile.attempt")
        public int attempt(List<String> flags) {
            try {
                self.getObject().assign(flags, true);
            } catch (IllegalStateException _) {
                refusals++;
            }
            return refusals;
        }
    }

    @Test
    void onlyOtherElementsCountAsAWriteOnEveryMember() {
        Member.run(Profile.class, member -> {
            Profile profile = member.bean();
            int refusals = 0;
            for (List<String> flags : List.<List<String>>of(List.of(), List.of("gold"), List.of("gold", "new"))) {
                profile.assign(flags, false);
                assertThat(profile.attempt(flags)).isEqualTo(++refusals);

                member.node().restore(member.node().writeSnapshot());

                assertThat(profile.attempt(flags)).isEqualTo(++refusals);
                assertThatIllegalStateException().isThrownBy(() -> profile.attempt(List.of("other")));
            }
        });
    }
}
