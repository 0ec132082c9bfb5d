package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Walk;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a lambda or method reference is pure, which means that it changes nothing and has no {@code throw}. The order of its calls
 * then does not matter. Any code that is not known to be pure counts as impure.
 */
@NullMarked
record PureFunctions(Reach reach) {

    private static final Pattern IDENTITY = Pattern.compile("java/util/function/(Function|UnaryOperator) identity\\(");

    /** The methods of immutable classes, unless they fill an array or take a function. */
    private static final String COMPUTES =
            "java/(lang/(String|Boolean|Character|Integer|Long|Double|Math)|math/Big\\w+|time/\\w+|util/UUID) "
                    + "(?!\\S*(/function/|\\[\\S*\\)))";

    private static final Pattern PURE_METHODS = Pattern.compile(String.join(
            "|",
            COMPUTES,
            "java/lang/(Object|Record) <init>",
            "java/lang/(invoke/StringConcatFactory|runtime/ObjectMethods) ",
            "java/(lang/Object|util/Objects) (equals|isNull|nonNull)\\(",
            "java/util/(Collection|\\w*(List|Set|Map)) (size|isEmpty|contains|containsKey|get|stream)\\(",
            "java/util/Map\\$Entry get(Key|Value)\\("));

    boolean isPure(SourceValue function) {
        return !function.insns.isEmpty()
                && reach.sources(function).allMatch(source -> source instanceof Call call && createsPureFunction(call));
    }

    private boolean createsPureFunction(Call creation) {
        if (!creation.isLater()) {
            return creation.is(IDENTITY);
        }
        return isKnown(creation)
                && Walk.stream(
                                reach.targets(creation).stream(),
                                method -> method.calls().flatMap(call -> reach.targets(call).stream()))
                        .flatMap(method -> method.sites().stream())
                        .allMatch(this::isPureInstruction);
    }

    private boolean isPureInstruction(Site site) {
        if (site instanceof Call call) {
            return isKnown(call);
        }
        if (site.isAssignment()) {
            return initializesNewObject(site);
        }
        int opcode = site.opcode();
        return opcode != Opcodes.ATHROW && (opcode < Opcodes.IASTORE || opcode > Opcodes.SASTORE);
    }

    private static boolean initializesNewObject(Site assignment) {
        Code method = assignment.code();
        return assignment.opcode() == Opcodes.PUTFIELD
                && method.name().equals("<init>")
                && method.isThis(assignment.receiver());
    }

    private boolean isKnown(Call call) {
        return call.is(PURE_METHODS) || reach.knowsAllTargets(call);
    }
}
