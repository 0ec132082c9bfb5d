package io.raftify.replication.bytecode;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What was found in the class files of one bean.
 *
 * @param refusals what would surely run on one member alone
 * @param findingsByKey what could make members differ, each with its place and what to write instead
 * @param doubtfulCommands the commands that run code with such a finding
 * @param tasks the constant names that are passed to {@code schedule} or {@code cancel}, each with one such place
 * @param unread why the bean or some of the classes that it uses were not inspected; null if all were
 */
public record Inspection(
        List<Refusal> refusals,
        Map<String, String> findingsByKey,
        Set<Method> doubtfulCommands,
        Map<String, String> tasks,
        @Nullable String unread) {

    /**
     * A reason why the bean cannot be replicated as it stands.
     *
     * @param method by which the trouble begins; null if that is a constructor or not known
     * @param place the source file and line, for example {@code Inventory.java:42}
     * @param problem what is wrong, in a sentence
     * @param remedy what to change
     */
    public record Refusal(@Nullable Method method, String place, String problem, String remedy) {}

    /**
     * Looks through a bean's class, what it inherits, its lambdas and inner classes, what its methods use of the same
     * packages, and the constructors and static initialisers of classes whose objects are read from bytes: that is done when
     * a command is applied, on every member, and again after a restart. A bean that cannot be looked at is never an error.
     * Takes some milliseconds, runs nothing of the bean and initialises none of its classes.
     *
     * @param ownForm the interface of beans that write and restore their state themselves. Its methods are called while
     *     nothing else runs, and the fields of a bean that has it are its state, marked or not
     */
    public static Inspection of(Class<?> beanClass, Class<?> ownForm) {
        return of(new ClassFiles(), beanClass, ownForm, new HashSet<String>()::add);
    }

    static Inspection of(ClassFiles files, Class<?> beanClass, Class<?> ownForm, Predicate<String> isNewValue) {
        try {
            BeanClasses classes = new BeanClasses(files, beanClass, ownForm);
            return of(new Program(classes, classes.values(isNewValue)));
        } catch (RuntimeException | LinkageError unreadable) {
            return new Inspection(List.of(), Map.of(), Set.of(), Map.of(), String.valueOf(unreadable.getMessage()));
        }
    }

    private static Inspection of(Program program) {
        Report report = new Report(program);
        LocalRule local = new LocalRule(program, report);
        DeterminismRule determinism = new DeterminismRule(program, report);
        KotlinRule kotlin = new KotlinRule(program, report);
        for (Code code : program.codes()) {
            code.sites().forEach(local::look);
            code.sites().forEach(determinism::look);
            code.sites().forEach(kotlin::look);
        }
        return report.inspection(TaskNames.in(program));
    }

    public List<String> findings() {
        return List.copyOf(findingsByKey.values());
    }
}
