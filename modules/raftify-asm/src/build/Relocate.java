import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/** A step of the build: copies ASM's classes from one directory to another, and moves them to {@code io.raftify.asm}. */
final class Relocate {

    private static final Remapper PACKAGES = new Remapper(Opcodes.ASM9) {
        @Override
        public String map(String name) {
            return name.replace("org/objectweb/asm/", "io/raftify/asm/");
        }
    };

    public static void main(String[] arguments) throws IOException {
        List<Path> published;
        try (Stream<Path> files = Files.walk(Path.of(arguments[0]))) {
            published = files.filter(Files::isRegularFile).toList();
        }
        for (Path file : published) {
            ClassReader reader = new ClassReader(Files.readAllBytes(file));
            ClassWriter writer = new ClassWriter(0);
            reader.accept(new ClassRemapper(writer, PACKAGES), 0);
            Path moved = Path.of(arguments[1], PACKAGES.map(reader.getClassName()) + ".class");
            Files.createDirectories(moved.getParent());
            Files.write(moved, writer.toByteArray());
        }
    }
}
