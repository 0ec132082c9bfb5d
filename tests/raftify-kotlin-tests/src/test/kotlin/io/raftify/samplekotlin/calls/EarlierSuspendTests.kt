package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedQuery
import io.raftify.annotation.ReplicatedState
import io.raftify.test.RaftCluster
import io.raftify.test.RaftClusterTest
import kotlinx.coroutines.delay
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.boot.autoconfigure.EnableAutoConfiguration
import org.springframework.boot.test.context.TestComponent
import org.springframework.context.annotation.Import

/** Queries with `raftify.compatibility=preview-3`. [SuspendTests] has the default. */
@Tag("extended")
@RaftClusterTest(
    nodes = 1,
    classes = [EarlierSuspendTests.Application::class],
    properties = ["raftify.compatibility=preview-3", "raftify.determinism.check=off"],
)
class EarlierSuspendTests {

    @EnableAutoConfiguration
    @Import(Total::class, Report::class)
    class Application

    @TestComponent
    class Total {
        @ReplicatedState
        private var total = 0

        @ReplicatedCommand("total.set")
        fun set(value: Int) {
            total = value
        }

        @ReplicatedQuery
        suspend fun slowly(): Int {
            delay(1)
            return total
        }
    }

    @TestComponent
    class Report(private val source: Total) {
        @ReplicatedState
        private var last = 0

        @ReplicatedQuery
        suspend fun sum(): Int = last + source.slowly()

        @ReplicatedCommand("report.record")
        fun record() {
            last = runBlocking { source.slowly() }
        }
    }

    @Test
    fun `a query may suspend`(cluster: RaftCluster) = runBlocking<Unit> {
        val total = cluster.leader().bean(Total::class.java)
        total.set(7)

        assertThat(total.slowly()).isEqualTo(7)
        assertThat(cluster.leader().bean(Report::class.java).sum()).isEqualTo(7)
    }

    @Test
    fun `a query inside a command may not, so that all members agree`(cluster: RaftCluster) {
        val thrown = assertThrows<IllegalStateException> { cluster.leader().bean(Report::class.java).record() }

        assertThat(thrown).hasMessageContaining("suspend")
    }
}
