package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldNode;
import io.raftify.replication.bytecode.Entry.Kind;
import io.raftify.replication.bytecode.Inspection.Refusal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds a read of the replicated state outside commands and queries. On a client it would return the initial value. */
public final class LocalReads {

    private static final String ONLY_ON_MEMBERS = "Lio/raftify/\\S+/(LeaderEffect|LeaderOnly);";
    private static final String INDEX = "Lio/raftify/replication/StoredIndex;";

    private LocalReads() {}

    /**
     * Returns none if the class files cannot be read, which {@link Inspection} reports.
     *
     * @param ownForm the interface of beans that write their state themselves. Fields that both it and the commands use are state
     */
    public static Optional<Refusal> first(ClassFiles files, Class<?> beanClass, Class<?> ownForm) {
        try {
            return first(new Program(new BeanClasses(files, beanClass, ownForm)));
        } catch (RuntimeException | LinkageError unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<Refusal> first(Program program) {
        List<Entry> entries = Entry.of(program);
        Set<FieldNode> streamed =
                fieldsUsedBy(entries, entry -> program.classes().isOfOwnForm(entry.code()), program);
        streamed.retainAll(fieldsUsedBy(entries, entry -> entry.kind() == Kind.COMMAND, program));
        Report report = new Report(program);
        for (Code code : program.codes()) {
            for (Site site : code.sites()) {
                FieldNode field = site.opcode() == Opcodes.GETFIELD ? program.ownField(site) : null;
                if (field != null
                        && (BeanClasses.isState(field) || field.desc.equals(INDEX) || streamed.contains(field))) {
                    report.entriesTo(site)
                            .filter(LocalReads::runsOnClients)
                            .forEach(
                                    entry -> report.refuse(
                                            entry,
                                            site,
                                            " reads the replicated field '" + field.name + "'",
                                            "outside a query. A client has no state, so it would read the initial value.",
                                            "Make the method a @ReplicatedQuery; or private, if only commands and queries call it."));
                }
            }
        }
        return report.inspection(Map.of()).refusals().stream().findFirst();
    }

    /** The methods of {@code Object} are left alone, because they are usually generated and decide nothing. */
    private static boolean runsOnClients(Entry entry) {
        return entry.kind() == Kind.PLAIN
                && !entry.code().name().matches("toString|equals|hashCode")
                && !BeanClasses.isAnnotated(entry.code().annotations(), ONLY_ON_MEMBERS);
    }

    private static Set<FieldNode> fieldsUsedBy(List<Entry> entries, Predicate<Entry> filter, Program program) {
        return entries.stream()
                .filter(filter)
                .flatMap(entry -> program.codes().stream().filter(entry::reaches))
                .flatMap(code -> program.ownFields(code.sites()))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
