package io.raftify.samplekotlin

import java.io.File
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test

class DocumentedSnippetsTests {

    @Test
    fun `every Kotlin snippet of the manual is in a compiled source`() {
        val sources = (File("src").walk() + File("../../tests/raftify-kotlin-tests/src").walk())
            .filter { it.extension == "kt" }
            .joinToString("") { withoutSpace(it.readText()) }
        val snippets = (File("../../docs").walk().filter { it.extension == "md" } + File("../../README.md"))
            .flatMap { Regex("```kotlin\\R(.*?)```", RegexOption.DOT_MATCHES_ALL).findAll(it.readText()) }
            .map { it.groupValues[1] }
            .toList()

        assertThat(snippets).isNotEmpty()
        assertThat(snippets.filter { withoutSpace(it) !in sources }).isEmpty()
    }

    private fun withoutSpace(code: String) = code.filterNot(Char::isWhitespace)
}
