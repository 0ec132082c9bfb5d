package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.SaveSnapshotClosure;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class SnapshotRequestsTests {

    private static final Iterator BATCH = (Iterator) Proxy.newProxyInstance(
            Iterator.class.getClassLoader(), new Class<?>[] {Iterator.class}, (proxy, commit, arguments) -> true);

    private final SnapshotRequests requests = new SnapshotRequests();
    private final Queue<SaveSnapshotClosure> queue = new ArrayDeque<>();
    private final List<Integer> ended = new ArrayList<>();
    private final FSMCaller caller = new FSMCallerImpl() {
        @Override
        public boolean hasAvailableCapacity(int required) {
            return true;
        }

        @Override
        public boolean onSnapshotSave(SaveSnapshotClosure done) {
            return queue.add(done);
        }

        @Override
        public void onSnapshotSaveSync(SaveSnapshotClosure done) {
            take(done);
        }
    };

    @Test
    void checkpointsOfOneBatchShareOnePlaceInTheQueue() {
        for (int number = 0; number < 100; number++) {
            requests.submit(caller, request(number));
            requests.serve(BATCH);
        }
        requests.submit(caller, request(100));
        assertThat(queue).hasSize(1);
        take(queue.remove());

        requests.submit(caller, request(101));
        take(queue.remove());

        assertThat(ended).isEqualTo(IntStream.rangeClosed(0, 101).boxed().toList());
    }

    private static void take(SaveSnapshotClosure done) {
        done.start(SnapshotMeta.getDefaultInstance());
        done.run(Status.OK());
    }

    private SaveSnapshotClosure request(int number) {
        return new SaveSnapshotClosure() {
            @Override
            public @Nullable SnapshotWriter start(SnapshotMeta meta) {
                return null;
            }

            @Override
            public void run(Status status) {
                ended.add(number);
            }
        };
    }
}
