package io.raftify.chaos.simulated;

import io.raftify.chaos.round.Round;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.function.LongFunction;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.commons.SimpleRemapper;

/**
 * Loads the rules of a member once more, with other things behind a few names: where they ask the machine for the time, a thread or
 * chance, they get the simulation's. So production code needs no seams for it.
 */
public final class SimulatedWorld extends ClassLoader {

    private static final String HERE = SimulatedWorld.class.getPackageName() + ".";
    private static final String RULES = "io.raftify.member.";

    private static final Remapper NAMES = new SimpleRemapper(
            Opcodes.ASM9,
            Map.of(
                    "java/lang/System",
                    name(SimulatedTime.class),
                    "java/util/concurrent/locks/LockSupport",
                    name(SimulatedTime.class),
                    "java/security/SecureRandom",
                    name(SimulatedChance.class),
                    "java/util/concurrent/ThreadLocalRandom",
                    name(SimulatedChance.class),
                    "java/util/concurrent/ConcurrentHashMap",
                    name(OrderedMap.class),
                    "java/util/concurrent/ConcurrentHashMap.newKeySet()Ljava/util/concurrent/ConcurrentHashMap$KeySetView;",
                    "newSet",
                    "java/util/concurrent/ConcurrentHashMap$KeySetView",
                    "java/util/concurrent/CopyOnWriteArraySet",
                    "io/raftify/member/common/MemberThreads",
                    name(SimulatedThreads.class)));

    private SimulatedWorld() {
        super(SimulatedWorld.class.getClassLoader());
    }

    private static String name(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    /** Plays the round of a seed, which is the same each time. One at a time. */
    @SuppressWarnings("unchecked")
    public static LongFunction<Round.Outcome> rounds() {
        try {
            return (LongFunction<Round.Outcome>) new SimulatedWorld()
                    .loadClass(SimulatedRound.class.getName())
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean ours = name.startsWith(HERE) || name.startsWith(RULES) && !name.startsWith(RULES + "wire.");
        if (!ours) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            ClassWriter renamed = new ClassWriter(0);
            new ClassReader(file).accept(name.startsWith(RULES) ? new ClassRemapper(renamed, NAMES) : renamed, 0);
            byte[] bytes = renamed.toByteArray();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }
}
