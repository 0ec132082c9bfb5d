package io.raftify.replication.analysis;

import io.raftify.asm.ClassReader;
import io.raftify.replication.bytecode.ClassFileReader;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes the class files of the replicated beans, and of the classes they use from the same jar or directory. It explains
 * a difference in behavior but never proves one: a refactoring changes it, and an edited library or setting does not. Constants replace
 * raftify's {@link OwnBeans}.
 */
public final class CodeFingerprint {

    private static final Logger log = LoggerFactory.getLogger(CodeFingerprint.class);

    private static final int MAX_CLASSES_PER_BEAN = 500;

    private CodeFingerprint() {}

    /** The fingerprint, which is never 0. */
    public static long of(List<Class<?>> beans) {
        return of(beans, OwnBeans.CURRENT);
    }

    /** The fingerprint with other constants for raftify's own beans. */
    public static long of(List<Class<?>> beans, OwnBeans own) {
        CRC32C checksum = new CRC32C();
        for (Class<?> bean : beans) {
            if (own.contains(bean)) {
                own.add(bean, checksum);
                continue;
            }
            try {
                add(bean, checksum);
            } catch (RuntimeException unreadable) {
                log.debug("The fingerprint omits some class files of {}", bean, unreadable);
            }
        }
        return checksum.getValue() + 1;
    }

    private static void add(Class<?> bean, CRC32C checksum) {
        String first = bean.getName().replace('.', '/');
        String root = root(bean, first);
        if (root.isEmpty()) {
            return;
        }
        Set<String> seen = new HashSet<>(Set.of(first));
        Deque<String> pending = new ArrayDeque<>(seen);
        for (int count = 0; count < MAX_CLASSES_PER_BEAN && !pending.isEmpty(); count++) {
            byte[] file = ClassFileReader.bytes(pending.remove(), bean).orElseThrow();
            checksum.update(file);
            ClassFileReader.classesNamedIn(new ClassReader(file))
                    .filter(used -> !used.startsWith("java/") && !used.startsWith("["))
                    .filter(used -> seen.add(used) && root.equals(root(bean, used)))
                    .forEach(pending::add);
        }
    }

    /** The jar or directory that holds the class; empty if it has no file. */
    static String root(Class<?> bean, String name) {
        URL file = bean.getResource("/" + name + ".class");
        if (file == null) {
            return "";
        }
        String root = file.toString();
        for (long segments = name.chars().filter(each -> each == '/').count() + 1; segments > 0; segments--) {
            root = root.substring(0, root.lastIndexOf('/'));
        }
        return root;
    }
}
