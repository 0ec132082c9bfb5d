package io.raftify.samplekotlin.calls

import io.raftify.replication.StreamedState
import io.raftify.replication.bytecode.Inspection
import java.nio.file.Path
import kotlin.io.path.readLines
import kotlin.reflect.KClass
import org.assertj.core.api.Assertions.assertThat

fun inspect(bean: KClass<*>): Inspection =
    Inspection.of(bean.java, StreamedState::class.java).also { assertThat(it.unread()).isNull() }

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
