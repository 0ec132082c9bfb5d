package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.undo.MutableKeys.Badge;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** One example for each rule of the facades. */
@SuppressWarnings("ReferenceEquality")
@NullMarked
class FacadeRulesTests {

    static final class Team {
        List<String> names = new ArrayList<>();

        @Nullable List<Account> members;
    }

    static final class Bank {
        @ReplicatedState
        final List<Account> accounts = new ArrayList<>();

        @ReplicatedState
        final Map<String, Account> byName = new LinkedHashMap<>();

        @ReplicatedState
        final ConcurrentHashMap<String, Account> concurrent = new ConcurrentHashMap<>();

        @ReplicatedState
        final Map<String, Account> recent = new Shapes.EvictingMap<>();

        @ReplicatedState
        final Map<Integer, Deque<Account>> levels = new TreeMap<>();

        @ReplicatedState
        final Deque<String> waiting = new ArrayDeque<>();

        @ReplicatedState
        final List<String> words = new ArrayList<>();

        @ReplicatedState
        Team team = new Team();

        Set<String> names = Set.of();

        void fill() {
            for (int id = 0; id < 4; id++) {
                Account account = new Account(id);
                accounts.add(account);
                byName.put("n" + id, account);
                concurrent.put("n" + id, new Account(10 + id));
                recent.put("n" + id, new Account(20 + id));
            }
            levels.put(100, new ArrayDeque<>(accounts));
            names = byName.keySet();
        }
    }

    static final class Aliased {
        @ReplicatedState
        final List<String> passedOn = new ArrayList<>(List.of("a"));

        @ReplicatedState
        final Map<String, String> viewed = new TreeMap<>(Map.of("a", "b"));

        @ReplicatedState
        final List<String> own = new ArrayList<>();

        final List<String> alias = passedOn;
        final Set<String> keys = viewed.keySet();
    }

    static final class Badges {
        @ReplicatedState
        final SequencedSet<Badge> issued = new LinkedHashSet<>(List.of(new Badge(1), new Badge(2)));
    }

    private final Logged<Bank> logged = new Logged<>(new Bank(), Bank::fill);

    @Test
    void aWriteReachesTheCollectionAtOnceAndACallbackRunsInTheLoopOfTheJdk() {
        logged.assertRollsBack(bank -> {
            assertThatExceptionOfType(ConcurrentModificationException.class)
                    .isThrownBy(() -> bank.byName.forEach((name, account) -> bank.names.remove("n1")));
            assertThat((Map<?, ?>) Tracked.target(bank.byName)).hasSize(3);
        });
    }

    @Test
    void anUnknownClassOrMethodSavesTheWholeCollection() {
        assertThat(logged.bean.recent).isNotInstanceOf(Tracked.class);

        logged.assertRollsBack(bank -> {
            bank.concurrent.search(Long.MAX_VALUE, (name, account) -> account).balance++;
            bank.recent.put("evicts", new Account(30));
        });
    }

    @Test
    void aBeansOwnCollectionIsItsFacadeEverywhereAndSoAreItsViews() {
        logged.commit(bank -> bank.team.members = bank.accounts);

        assertThat(logged.bean.team.members).isSameAs(logged.bean.accounts).isInstanceOf(Tracked.class);
        logged.assertRollsBack(bank -> {
            assertThat(bank.team.members == bank.accounts).isTrue();
            bank.names.remove("n1");
        });
    }

    @Test
    void aCollectionThatEscapesInTheConstructorIsSavedWhole() {
        Logged<Aliased> aliased = new Logged<>(new Aliased());

        assertThat(aliased.bean.own).isInstanceOf(Tracked.class);
        aliased.assertRollsBack(bean -> {
            bean.alias.add("b");
            bean.keys.clear();
        });
    }

    @Test
    void aNestedCollectionHasAFacadeDuringTheCommandUnlessItHoldsFewImmutableValues() {
        List<String> names = logged.bean.team.names;
        names.addAll(Collections.nCopies(64, "name"));

        logged.commit(bank -> {
            assertThat(bank.team.names).isSameAs(names);
            bank.team.names.add("one more");
        });
        logged.commit(bank -> assertThat(bank.team.names).isInstanceOf(Tracked.class));

        assertThat(logged.bean.team.names).isSameAs(names);
    }

    @Test
    void anOverflowDuringAWriteLosesNoElement() {
        logged.bean.waiting.addAll(Collections.nCopies(16, "first"));
        logged.assertRollsBack(bank -> bank.waiting.add("loads the classes"));

        AtomicBoolean completed = new AtomicBoolean();
        for (int room = 0; !completed.get(); room++) {
            Logged<Bank> fresh = new Logged<>(new Bank());
            // The next element makes the deque grow.
            fresh.bean.waiting.addAll(Collections.nCopies(16, "first"));
            Dive dive = new Dive(room, () -> fresh.bean.waiting.add("last"));
            fresh.assertRollsBack(bank -> completed.set(dive.completes()));
        }
    }

    @Test
    void manyWritesToOneCollectionNeedNoMoreMemoryThanACopy() {
        logged.bean.words.addAll(List.of("a", "b", "c"));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        int writes = 1_000_000;

        logged.assertRollsBack(bank -> {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < writes; i++) {
                bank.words.set(i % 3, i % 2 == 0 ? "even" : "odd");
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(writes);
        });
    }

    @Test
    void aChangedKeyThatOnlyTheReversedSetFindsIsRestored() {
        new Logged<>(new Badges()).assertRollsBack(badges -> {
            Badge last = badges.issued.getLast();
            last.number = 3;
            assertThat(badges.issued.reversed().remove(last)).isTrue();
        });
    }

    @Test
    void aFacadeAsAnArgumentEqualsItsCollection() {
        logged.assertRollsBack(bank -> {
            Deque<Account> level = bank.levels.get(100);
            assertThat(bank.levels.containsValue(level)).isTrue();
            assertThat(bank.levels.remove(100, level)).isTrue();
        });
    }
}
