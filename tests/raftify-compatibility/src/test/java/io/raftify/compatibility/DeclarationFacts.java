package io.raftify.compatibility;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** The parts of the Java API that a comparison of signatures misses. */
final class DeclarationFacts {

    private DeclarationFacts() {}

    static void collect(Set<String> classFiles, Set<String> facts) {
        for (String file : classFiles) {
            String name = file.replaceFirst("\\.class$", "").replace('/', '.');
            if (!ClassUtils.isPresent(name, null)) {
                continue;
            }
            Class<?> type = ClassUtils.resolveClassName(name, null);
            if (type.isRecord()) {
                // A new component breaks record patterns even if the old constructor stays.
                facts.add("record " + name + " has "
                        + Stream.of(type.getRecordComponents())
                                .map(RecordComponent::getName)
                                .toList());
            } else if (type.isAnnotation()) {
                annotation("annotation " + name, type, facts);
            }
        }
    }

    private static void annotation(String subject, Class<?> type, Set<String> facts) {
        Target target = type.getAnnotation(Target.class);
        for (ElementType element : target == null ? ElementType.values() : target.value()) {
            facts.add(subject + " targets " + element);
        }
        for (Method attribute : type.getDeclaredMethods()) {
            if (attribute.getDefaultValue() != null) {
                facts.add(subject + " " + attribute.getName() + " defaults to "
                        + JsonMapper.shared().writeValueAsString(attribute.getDefaultValue()));
            }
        }
    }
}
