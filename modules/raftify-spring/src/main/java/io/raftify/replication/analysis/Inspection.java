package io.raftify.replication.analysis;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What was found in the class files of one bean.
 *
 * @param refusals what would surely run on one member alone
 * @param findings what may pass the proxy or use the state outside commands and queries
 * @param accessors the methods that read the state although they are neither commands nor queries, such as getters
 * @param stateFields the names of the fields that can hold mutable state or a view of it
 * @param possibleViews those of them that may as well hold a copy
 * @param readOnClients the first read of the state that would return the initial value on a client; null if there is none
 * @param unread why the bean or some of the classes that it uses were not inspected; null if all were
 */
public record Inspection(
        List<Refusal> refusals,
        List<Finding> findings,
        Set<Method> accessors,
        Set<String> stateFields,
        Set<String> possibleViews,
        @Nullable Refusal readOnClients,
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
     * Looks through a bean's class, what it inherits, its lambdas and inner classes, and what its methods use of the same
     * packages, once for each start. It needs no object, and finds what depends on which value is {@code this}. {@link
     * ApplicationAnalysis} finds the rest. A bean that cannot be looked at is never an error.
     * Takes some milliseconds, runs nothing of the bean and initialises none of its classes.
     *
     * @param ownForm the interface of beans that write and restore their state themselves. Its methods are called while
     *     nothing else runs, and the fields of a bean that has it are its state, marked or not
     */
    public static Inspection of(ClassFiles files, Class<?> beanClass, Class<?> ownForm) {
        ClassFiles open = files.open();
        return open.inspection(beanClass, () -> {
            try {
                Program program = new Program(open, beanClass, ownForm);
                open.add(program);
                return of(program);
            } catch (RuntimeException | LinkageError unreadable) {
                return new Inspection(
                        List.of(),
                        List.of(),
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        null,
                        String.valueOf(unreadable.getMessage()));
            }
        });
    }

    private static Inspection of(Program program) {
        List<Entry> entries = Entry.of(program);
        Report report = new Report(program, entries);
        LocalRule local = new LocalRule(program, program.classes(), report);
        KotlinRule kotlin = new KotlinRule(program, report);
        for (Code code : List.copyOf(program.codes())) {
            code.sites().forEach(local::look);
            code.sites().forEach(kotlin::look);
        }
        StateAccessors state = new StateAccessors(program, entries);
        return new Inspection(
                report.refusals(),
                report.findings(),
                state.methods(),
                state.fieldNames(),
                state.possibleViewNames(),
                state.readOnClients(report),
                program.classes().unread());
    }
}
