package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.replication.bytecode.ValueSources;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Follows the result of a call forwards, to find out whether it only reaches a logger. Any use that is not known to be harmless counts as
 * a way into the state.
 */
@NullMarked
final class LoggedValues {

    private static final Pattern LOGS = Pattern.compile(String.join(
            "|",
            "org/slf4j/(Logger|spi/LoggingEventBuilder) ",
            "org/apache/(commons/logging/Log|logging/log4j/Logger) ",
            "java/(util/logging/|lang/System\\$)Logger ",
            "org/springframework/core/log/LogAccessor "));
    static final Pattern CHECKS_FOR_NULL = Pattern.compile("kotlin/jvm/internal/Intrinsics checkNotNull");
    private static final Pattern FILLS_LOG_CONTEXT = Pattern.compile("org/slf4j/MDC put");
    private static final Pattern READS_LOG_CONTEXT = Pattern.compile("org/slf4j/MDC get");

    /** Methods that compute a result, and neither change nor call anything else. */
    private static final Pattern COMPUTES = Pattern.compile(
            "java/(lang/(invoke/StringConcatFactory|String|Long|Integer|Double|Math)|util/(UUID|concurrent/(TimeUnit|ThreadLocalRandom))|time/\\S+) (?!\\S*(/function/|\\)V))");

    private static final Set<Integer> DIVISIONS = Set.of(Opcodes.IDIV, Opcodes.LDIV, Opcodes.IREM, Opcodes.LREM);

    private final Reach reach;

    /** The instructions and arguments that have been followed, which ends a loop or a recursion. */
    private final Set<Object> followed = new HashSet<>();

    private boolean logged;

    private LoggedValues(Reach reach) {
        this.reach = reach;
    }

    /** Whether the result of the call reaches a logger, and nothing else. */
    static boolean isOnlyLogged(Reach reach, Call source) {
        LoggedValues flow = new LoggedValues(reach);
        return !source.isLater() && flow.resultIsOnlyLogged(source) && flow.logged;
    }

    private boolean resultIsOnlyLogged(Site site) {
        return !followed.add(site.instruction())
                || site.code().acceptsAllUses(site.instruction()::equals, this::isHarmless);
    }

    private boolean isHarmless(Site user, int operand) {
        if (user instanceof Call call) {
            return isHarmlessArgument(call, operand);
        }
        int opcode = user.opcode();
        if (opcode == Opcodes.AASTORE) {
            // The compiler collects the arguments of a long message in a new array.
            return reach.sources(user.operand(2))
                    .allMatch(array -> array.opcode() == Opcodes.ANEWARRAY && resultIsOnlyLogged(array));
        }
        if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
            return reach.isOnlyCalledDirectly(user)
                    && reach.callers(user.code()).stream()
                            .allMatch(call -> !call.isLater() && resultIsOnlyLogged(call));
        }
        return opcode == Opcodes.CHECKCAST || (onlyComputes(user, operand) && resultIsOnlyLogged(user));
    }

    /** Whether the operand affects nothing but the result of the instruction. */
    static boolean onlyComputes(Site user, int operand) {
        if (user instanceof Call call) {
            return call.is(COMPUTES) && (!call.isLater() || call.owner().endsWith("StringConcatFactory"));
        }
        int opcode = user.opcode();
        // A division throws only on the members that have a zero.
        return opcode >= Opcodes.IADD && opcode <= Opcodes.I2S && !(operand == 1 && DIVISIONS.contains(opcode));
    }

    private boolean isHarmlessArgument(Call call, int argument) {
        if (onlyComputes(call, argument)) {
            return resultIsOnlyLogged(call);
        }
        if (call.isLater()) {
            return false;
        }
        logged |= call.is(LOGS) || call.is(FILLS_LOG_CONTEXT);
        if (call.is(FILLS_LOG_CONTEXT)) {
            return reach.sites().noneMatch(site -> site instanceof Call other && other.is(READS_LOG_CONTEXT));
        }
        // The targets of a call on an interface or on a class of the JDK are not all known.
        List<Code> targets = reach.targets(call);
        return call.is(LOGS)
                || call.is(CHECKS_FOR_NULL)
                || (!targets.isEmpty()
                        && call.opcode() != Opcodes.INVOKEINTERFACE
                        && !call.owner().startsWith("java/")
                        && targets.stream().allMatch(target -> argumentIsOnlyLogged(target, argument)));
    }

    private boolean argumentIsOnlyLogged(Code method, int argument) {
        return !followed.add(List.of(method, argument))
                || method.acceptsAllUses(ValueSources.argument(argument), this::isHarmless);
    }
}
