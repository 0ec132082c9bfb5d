package io.raftify.samplekotlin.calls

import io.raftify.annotation.ReplicatedCommand
import io.raftify.annotation.ReplicatedState
import java.time.Instant
import java.util.UUID
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.boot.test.context.TestComponent

class DefaultArgumentTests {

    data class Post(
        val title: String = "",
        val created: Instant = Instant.now(),
        val id: UUID = UUID.randomUUID(),
    )

    @TestComponent
    class PassesBoth {
        @ReplicatedState
        private val posts = mutableListOf<Post>()

        private fun stamp(title: String = "", time: Instant = Instant.now()) = "$title $time"

        @ReplicatedCommand("post")
        fun post(time: Instant, id: UUID) {
            posts += Post(created = time, id = id).copy(title = stamp(time = time))
        }
    }

    @TestComponent
    class OmitsTheTimeOnce {
        @ReplicatedState
        private val posts = mutableListOf<Post>()

        @ReplicatedCommand("post")
        fun post(time: Instant, id: UUID) {
            posts += Post(created = time, id = id)
            posts += Post(id = id)
        }
    }

    @Test
    fun `a default that every call overrides is no finding`() {
        assertThat(findings(memberWith(PassesBoth::class))).isEmpty()
    }

    @Test
    fun `a default that one call uses is a finding`() {
        assertThat(findings(memberWith(OmitsTheTimeOnce::class))).singleElement().asString().contains("[CLOCK]")
    }
}
