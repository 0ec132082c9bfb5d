package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An internal type in a supported signature could no longer be moved or changed. */
@Tag("extended")
class ApiSignaturesTests {

    /** Generated from the gRPC service, which is supported and which {@link ContractTests} checks. */
    private static final String GRPC_SERVICE = "io.raftify.client.wire.";

    @Test
    void supportedSignaturesNameNoInternalTypes() throws IOException, ClassNotFoundException {
        Set<String> supported = Set.copyOf(JavaApi.supportedTypes(JavaApi.SUPPORTED_TYPES));
        List<Class<?>> types = new ArrayList<>();
        for (String file : JavaApi.supportedStubs(JavaApi.SUPPORTED_TYPES).keySet()) {
            String name = file.replaceFirst("\\.class$", "").replace('/', '.');
            types.add(Class.forName(name, false, getClass().getClassLoader()));
        }

        assertThat(types).hasSizeGreaterThanOrEqualTo(supported.size());
        assertThat(internalTypesIn(new ClassFileImporter().importClasses(types), supported))
                .isEmpty();
    }

    @Test
    void findsInternalTypesInEachPositionOfASignature() {
        assertThat(internalTypesIn(new ClassFileImporter().importClasses(Leaking.class), Set.of()))
                .map(found -> found.substring(found.lastIndexOf('.') + 1))
                .containsExactlyInAnyOrder("Ledger", "Journal", "Orders", "Courier", "Features");
    }

    private static List<String> internalTypesIn(JavaClasses classes, Set<String> supported) {
        List<String> found = new ArrayList<>();
        for (JavaClass type : classes) {
            Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                    .forEach(parent -> collect(type.getName(), parent, supported, found));
            for (JavaMember member : type.getMembers()) {
                if (isVisible(member)) {
                    member.getAllInvolvedRawTypes()
                            .forEach(used -> collect(member.getFullName(), used, supported, found));
                }
                if (isVisible(member) && member instanceof JavaCodeUnit code) {
                    code.getExceptionTypes().forEach(thrown -> collect(member.getFullName(), thrown, supported, found));
                }
            }
        }
        return found;
    }

    private static void collect(String place, JavaType used, Set<String> supported, List<String> found) {
        used.getAllInvolvedRawTypes().stream()
                .map(type -> type.getName().replaceFirst("\\$.*", ""))
                .filter(name ->
                        name.startsWith("io.raftify.") && !supported.contains(name) && !name.startsWith(GRPC_SERVICE))
                .forEach(name -> found.add(place + " uses " + name));
    }

    private static boolean isVisible(HasModifiers member) {
        return member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED);
    }

    abstract static class Leaking implements Supplier<Ledger> {

        protected Courier[] field = {};

        public abstract List<? extends Journal> result(Orders parameter);

        public abstract <T extends Features> void bound();

        abstract Load hidden();
    }
}
