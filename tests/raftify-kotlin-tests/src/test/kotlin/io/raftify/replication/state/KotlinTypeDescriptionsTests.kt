package io.raftify.replication.state

import io.raftify.replication.types.kotlin.KotlinSchema
import io.raftify.replication.encoding.schema.StateSchema
import io.raftify.replication.encoding.exact.ValueChecksum
import io.raftify.replication.encoding.schema.WrittenForms
import io.raftify.replication.kotlin.KotlinTypes
import io.raftify.replication.stored.ValueSize
import io.raftify.samplekotlin.types.Position
import io.raftify.samplekotlin.types.Rejected
import io.raftify.samplekotlin.types.Samples
import java.lang.reflect.Field
import java.nio.file.Files
import java.nio.file.Path
import java.util.SortedSet
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

/**
 * Compares the descriptions of the [Samples] with those of previews 4 and 5, as `TypeDescriptionsTests` does for Java. It shares the package
 * of [SortedKeys], which is not public.
 */
class KotlinTypeDescriptionsTests {
    @Test
    fun `types are described as released`() {
        val lines = Samples::class.java.declaredFields.filter(::isSupported).flatMap(::describe)
        val actual = Files.write(Path.of("target", "types.txt").toAbsolutePath(), lines)
        val golden = Path.of("src", "test", "resources", "golden", "types.txt")
        val recorded = Files.readAllLines(golden)

        assertThat(recorded - lines.toSet())
            .describedAs("Released descriptions that are missing from %s. Restore them: members of a release rely on them", actual)
            .isEmpty()
        assertThat(lines - recorded.toSet()).describedAs("Descriptions that are not recorded. Add them to %s", golden).isEmpty()
    }

    private fun isSupported(field: Field) = field.getAnnotationsByType(Rejected::class.java).none { Position.HEAP in it.positions }

    private fun describe(field: Field): List<String> {
        field.isAccessible = true
        val value = field.get(Samples())
        val type = ResolvableType.forField(field)
        val roots = listOf(KotlinSchema.Root(field.name, type, KotlinTypes.propertyOf(field)))
        val sorted = ResolvableType.forClassWithGenerics(SortedSet::class.java, type)
        val size = ValueSize.NARROW.covering(type)
        val forms = WrittenForms()
        return listOf(
            "schema" to StateSchema.of(type),
            "complete" to StateSchema.isComplete(type),
            "layout" to StateSchema.layout(type),
            "loose layout" to StateSchema.looseLayout(type),
            "Kotlin schema of state" to "\"${KotlinSchema(roots, true).text()}\"",
            "Kotlin schema of arguments" to "\"${KotlinSchema(roots, false).text()}\"",
            "form" to WrittenForms.words(field.genericType),
            "form hashes" to listOf(forms.of(field.genericType), forms.of(field.genericType, "json")),
            "order as key" to SortedKeys.of(sorted, SortedSet::class.java, null),
            "widths" to listOf(size.valueWidth(), size.elementWidth()),
            "size" to size.of(value),
            "checksum" to java.lang.Long.toHexString(ValueChecksum.append(ValueChecksum.Sums(1, 1), value).former()),
        ).map { (aspect, description) -> "${field.name} | $aspect | $description" }
    }
}
