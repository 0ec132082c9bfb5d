package io.raftify.samplekotlin.calls

import io.raftify.replication.DeterminismCheck
import io.raftify.replication.ReplicatedBeanException
import io.raftify.replication.ReplicationSettings
import io.raftify.replication.StreamedState
import io.raftify.replication.analysis.ClassFiles
import io.raftify.replication.analysis.Inspection
import java.nio.file.Path
import java.time.Duration
import kotlin.io.path.readLines
import kotlin.reflect.KClass
import org.assertj.core.api.Assertions.assertThat
import org.springframework.boot.test.context.runner.ApplicationContextRunner

fun inspect(bean: KClass<*>): Inspection =
    Inspection.of(ClassFiles(), bean.java, StreamedState::class.java).also { assertThat(it.unread()).isNull() }

/** The context with that level of the startup check. */
fun checking(level: DeterminismCheck, runner: ApplicationContextRunner): ApplicationContextRunner {
    val settings = ReplicationSettings("n1", Duration.ofSeconds(30), Duration.ofSeconds(30), level, null)
    return runner.withBean("level", ReplicationSettings::class.java, { settings }, { it.isPrimary = true })
}

/** For each place that a strict start names, the place and the description of its cause. */
fun findings(runner: ApplicationContextRunner): List<String> {
    val found = mutableListOf<String>()
    checking(DeterminismCheck.STRICT, runner).run { context ->
        var cause = ""
        for (line in context.startupFailure?.let { (it as ReplicatedBeanException).problem() }.orEmpty().lines()) {
            if (line.startsWith("  - ")) cause = line.substringAfter(", ")
            if (line.isNotBlank()) found += "$line $cause"
        }
    }
    return found.filterNot { "raftify.determinism.check" in it }
}

/** Asserts that the messages are about exactly the lines of the file that end with `// <label>: <part of the message>`. */
fun assertMarkedLines(file: String, label: String, messages: List<String>) {
    val expected = Path.of("src/test/kotlin/io/raftify/samplekotlin/calls", file).readLines()
        .mapIndexed { index, line -> index + 1 to line.substringAfter("// $label: ", "") }
        .filter { (_, text) -> text.isNotEmpty() }
    fun matches(message: String, line: Int, text: String) = Regex("$file:$line\\b") in message && text in message

    val missing = expected.filter { (line, text) -> messages.none { matches(it, line, text) } }
    val unexpected = messages.filter { expected.none { (line, text) -> matches(it, line, text) } }
    assertThat(expected).isNotEmpty()
    assertThat(missing.map { "missing: $it" } + unexpected).isEmpty()
}
