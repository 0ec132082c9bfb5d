package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Entry.Kind;
import java.util.Set;
import java.util.regex.Pattern;

/** What commands and everything they use must not do, since it would come out differently on another member. */
final class DeterminismRule {

    private static final String VALUE = "Lorg/springframework/beans/factory/annotation/Value;";

    /**
     * What a clock or generator says. One that the command has made, or got from its context, is as good as what it was made
     * of; one in a field goes on from where it was, which after a restart is somewhere else.
     */
    static final Pattern OF_SOURCE = Pattern.compile("java/time/(\\S+ now\\(Ljava/time/Clock;|\\S+ (instant|millis))"
            + "|java/(util|security)/\\S*Random\\S* (next|ints|longs|doubles)");

    private final Program program;
    private final Report report;

    DeterminismRule(Program program, Report report) {
        this.program = program;
        this.report = report;
    }

    void look(Site site) {
        if (report.entriesTo(site).noneMatch(each -> each.kind() == Kind.COMMAND)) {
            return;
        }
        if (site instanceof Call call && program.target(call) == null) {
            Cause.of(call, program.classes())
                    .filter(cause ->
                            !call.is(OF_SOURCE) || call.arguments().stream().anyMatch(this::isFromField))
                    .ifPresent(cause -> find(cause, call, call.describe()));
            HashOrder.seenBy(call, program::sources).forEach(seen -> ordered(call, seen));
        } else if (site.opcode() == Opcodes.GETFIELD) {
            FieldNode field = program.ownField(site);
            if (field != null && BeanClasses.isAnnotated(field.visibleAnnotations, VALUE)) {
                find(Cause.ENVIRONMENT, site, "the property in the field '" + field.name + "'");
            }
        }
    }

    private boolean isFromField(SourceValue value) {
        return program.ownFields(program.origins(value)).findAny().isPresent();
    }

    private void ordered(Call call, SourceValue seen) {
        Set<Site> origins = program.origins(seen, HashOrder::handedOn);
        String field = program.ownFields(origins)
                .map(each -> "'" + each.name + "', ")
                .findFirst()
                .orElse("");
        origins.stream()
                .flatMap(HashOrder::madeBy)
                .findFirst()
                .ifPresent(table -> find(Cause.ORDER, call, field + table + ", by " + call.describe()));
    }

    private void find(Cause cause, Site site, String detail) {
        report.find(Set.of(Kind.COMMAND), cause, site, detail);
    }
}
