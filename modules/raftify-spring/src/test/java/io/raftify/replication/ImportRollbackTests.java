package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.copying;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.BulkImport.Batch;
import io.raftify.replication.BulkProgress.State;
import io.raftify.testnode.SingleMemberNode;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.test.util.AopTestUtils;

/** The progress of an import must roll back together with its rows. */
@NullMarked
class ImportRollbackTests {

    private static final Batch<String> START = new Batch<>("job", 0, List.of(), false);
    private static final Batch<String> FIRST = new Batch<>("job", 0, List.of("a"), false, List.of(0L, 1L));
    private static final Batch<String> LAST = new Batch<>("job", 1, List.of("b"), true, List.of(1L, 2L));

    enum Change {
        ACCEPT,
        FAIL_AN_ITEM,
        STOP,
        RESTART,
        REASSIGN
    }

    static class Words {

        @ReplicatedState
        final StoredMap<Integer, String> rows = StoredMap.create();

        @ReplicatedState
        BulkImport load = new BulkImport();

        @ReplicatedState
        @Nullable BulkImport spare;

        @ReplicatedCommand("load")
        public BulkProgress load(Batch<String> batch) {
            return load.accept(batch, word -> rows.put(rows.size(), word));
        }

        @ReplicatedCommand(value = "fail", atomic = true)
        public void failAfter(Change change, Batch<String> batch) {
            switch (change) {
                case ACCEPT -> load(batch);
                case FAIL_AN_ITEM ->
                    load.accept(batch, word -> {
                        throw new IllegalArgumentException("failed");
                    });
                case STOP -> load.stop();
                case RESTART -> {
                    load.stop();
                    load(new Batch<>("other", 0, List.of(), false));
                    load(new Batch<>("other", 0, List.of("x", "y", "z"), false));
                }
                case REASSIGN -> {
                    load(batch);
                    spare = load;
                    load = new BulkImport();
                }
            }
            throw new IllegalArgumentException("failed");
        }

        @ReplicatedQuery
        public List<Object> state() {
            return List.of(load.progress(), List.copyOf(rows.values()), spare == null);
        }

        public @Nullable BulkImport alias() {
            return spare;
        }
    }

    static class SharedByAField extends Words {

        SharedByAField() {
            spare = load;
        }
    }

    static class SharedByAList extends Words {

        @ReplicatedState
        final List<BulkImport> all = new ArrayList<>(List.of(load));

        @Override
        public BulkImport alias() {
            return all.get(0);
        }
    }

    static final class Holder {
        @Nullable BulkImport held;
    }

    static class SharedByAnObject extends Words {

        @ReplicatedState
        Holder holder = new Holder();

        SharedByAnObject() {
            holder.held = load;
        }

        @Override
        public @Nullable BulkImport alias() {
            return holder.held;
        }
    }

    static class HoldingBean {

        @ReplicatedState
        Holder holder = new Holder();

        @ReplicatedCommand("clear")
        public void clear() {
            holder.held = null;
        }
    }

    static class StreamedBean implements StreamedState {

        @Nullable Object anything;

        @ReplicatedCommand("forget")
        public void forget() {
            anything = null;
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            anything = null;
        }
    }

    /** The proxy would return copies. */
    private static Words targetOf(Words proxy) {
        return AopTestUtils.getUltimateTargetObject(proxy);
    }

    private static void assertEachChangeRollsBack(Words words) {
        List<Object> before = words.state();
        for (Change change : Change.values()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> words.failAfter(change, LAST))
                    .withMessage("failed");

            assertThat(words.state()).as("after %s", change).isEqualTo(before);
            assertThatIllegalStateException()
                    .isThrownBy(() -> words.load(new Batch<>("job", 1, List.of("b"), true, List.of(8L, 9L))))
                    .withMessageContaining(BulkImport.OTHER_SOURCE);
        }
    }

    private static void importWithRollbacks(Words words) {
        words.load(START);
        words.load(FIRST);
        assertEachChangeRollsBack(words);
        assertThat(words.load(LAST)).isEqualTo(new BulkProgress("job", State.DONE, 2));
        assertEachChangeRollsBack(words);
        assertThat(words.state()).contains(List.of("a", "b"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void runningAndFinishedImportsRollBackAfterASnapshot(int level) {
        context(Words.class).run(context -> {
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.setFormatLevel(level);
            node.restore(node.writeSnapshot());

            importWithRollbacks(context.getBean(Words.class));
        });
    }

    @Test
    void importIsRestoredInPlace() {
        copying(Words.class).run(context -> {
            Words words = context.getBean(Words.class);
            words.load(START);
            BulkImport before = targetOf(words).load;

            importWithRollbacks(words);

            assertThat(targetOf(words).load).isSameAs(before);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {HoldingBean.class, StreamedBean.class})
    void importIsCopiedIfAnotherBeanCanReachIt(Class<?> other) {
        copying(Words.class, other).run(context -> {
            Words words = context.getBean(Words.class);
            words.load(START);
            BulkImport before = targetOf(words).load;

            importWithRollbacks(words);

            assertThat(targetOf(words).load).isNotSameAs(before);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {SharedByAField.class, SharedByAList.class, SharedByAnObject.class})
    void sharedImportStaysOneObject(Class<? extends Words> type) {
        copying(type).run(context -> {
            Words words = context.getBean(type);

            importWithRollbacks(words);

            assertThat(targetOf(words).alias()).isSameAs(targetOf(words).load);
        });
    }
}
