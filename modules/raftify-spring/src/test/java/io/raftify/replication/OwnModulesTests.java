package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.convert.ValueConverter;
import io.raftify.node.RaftNode;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.timers.TimerTable;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The startup check and the id of a build must not take a module of raftify for a part of the application. */
@NullMarked
class OwnModulesTests {

    static class Shop {}

    @ParameterizedTest
    @ValueSource(classes = {RaftNode.class, ValueConverter.class, RangeMap.class, CommandCodec.class})
    void classOfRaftifyIsNotOfTheApplication(Class<?> type) {
        assertThat(Subclasses.isOfApplication(type)).isFalse();
        assertThat(new ApplicationCode(List.of(Shop.class)).contains(type)).isFalse();
    }

    @Test
    void beanInAPackageOfRaftifyIsOfTheApplication() {
        assertThat(Subclasses.isOfApplication(Shop.class)).isTrue();
        assertThat(new ApplicationCode(List.of(Shop.class)).contains(Shop.class))
                .isTrue();
    }

    @Test
    void onlyAClassInAJarOfRaftifySharesIt() {
        assertThat(ApplicationCode.sharesJarWithRaftify(Shop.class)).isFalse();
        assertThat(ApplicationCode.sharesJarWithRaftify(TimerTable.class)).isTrue();
    }

    @Test
    void ownBeanHasCodeInBothModules() {
        ApplicationCode timers = new ApplicationCode(List.of(TimerTable.class));

        assertThat(timers.contains(CommandCodec.class)).isTrue();
        assertThat(timers.contains(RangeMap.class)).isTrue();
        assertThat(timers.contains(RaftNode.class)).isFalse();
    }
}
