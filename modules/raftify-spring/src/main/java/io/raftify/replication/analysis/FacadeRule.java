package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.SourceValue;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** During a command, a generated subclass can stand in for a JDK collection of the state. Its identity and its class would show that. */
@NullMarked
record FacadeRule(Reach reach, StateWrites writes, Findings findings) {

    void check(Site site) {
        if (site.opcode() == Opcodes.IF_ACMPEQ || site.opcode() == Opcodes.IF_ACMPNE) {
            if (isCollection(site.operand(0))
                    && isCollection(site.operand(1))
                    && !alsoCallsEquals(site.code())
                    && writes.mayBeState(site.operand(0))
                    && writes.mayBeState(site.operand(1))) {
                findings.add(Cause.COLLECTION_IDENTITY, site, "==");
            }
        } else if (site instanceof Call call
                && call.name().equals("getClass")
                && call.passed().isEmpty()
                && isCollection(call.receiver())
                && !LoggedValues.isOnlyLogged(reach, call)
                && writes.mayBeState(call.receiver())) {
            findings.add(Cause.COLLECTION_CLASS, site, "getClass()");
        }
    }

    /** The comparison of identities is then only a shortcut. */
    private boolean alsoCallsEquals(Code method) {
        return method.calls()
                .anyMatch(call -> call.name().matches("equals|areEqual")
                        && !call.arguments().isEmpty()
                        && isCollection(call.arguments().get(0)));
    }

    private boolean isCollection(SourceValue value) {
        return DeclaredTypes.of(reach, value).anyMatch(FacadeRule::isJdkCollection);
    }

    private static boolean isJdkCollection(Class<?> type) {
        return type.getName().startsWith("java.util.")
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }
}
