package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A queue equals only itself, so it must be one object wherever a command or a query meets it. */
@NullMarked
class NestedQueueTests {

    record Lane(Deque<String> jobs) {}

    static class Jobs {
        @ReplicatedState
        final Map<String, Deque<String>> queues = new TreeMap<>();

        @ReplicatedState
        final Map<String, Lane> lanes = new TreeMap<>();

        @ReplicatedState
        List<Deque<String>> active = List.of();
    }

    private final Logged<Jobs> logged = new Logged<>(new Jobs(), bean -> {
        Deque<String> jobs = new ArrayDeque<>(Collections.nCopies(100, "job"));
        bean.queues.put("a", jobs);
        bean.lanes.put("a", new Lane(jobs));
    });

    @Test
    void aQueueIsFoundInAListThatACommandHasCreated() {
        logged.commit(bean -> bean.active = new ArrayList<>(bean.queues.values()));

        assertThat(logged.bean.active.indexOf(logged.bean.queues.get("a"))).isZero();
    }

    @Test
    void aQueueThatARecordSharesIsOneObject() {
        logged.assertRollsBack(bean -> {
            Deque<String> jobs = bean.queues.get("a");
            jobs.poll();
            assertThat(bean.lanes.get("a").jobs()).isSameAs(jobs);
        });
    }
}
