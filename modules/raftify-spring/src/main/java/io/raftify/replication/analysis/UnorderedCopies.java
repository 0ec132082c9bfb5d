package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.ValueSources;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Follows a list that copies a hash table forwards, to find out whether any code uses its order. Any use that is not known to be harmless
 * counts as a use of the order.
 */
@NullMarked
final class UnorderedCopies {

    private static final Pattern CREATES_COPY =
            Pattern.compile("java/util/(Array|Linked)List <init>\\(Ljava/util/Collection;\\)");
    private static final Pattern RETURNS_COPY = Pattern.compile("java/util/List copyOf\\(");
    private static final Pattern IGNORES_ORDER =
            Pattern.compile("java/util/(Collection|\\w*List) (size|isEmpty|contains|containsAll)\\(");

    private final Reach reach;
    private final Pipelines pipelines;

    /** The instructions and arguments that have been followed, which ends a loop or a recursion. */
    private final Set<Object> followed = new HashSet<>();

    private UnorderedCopies(Reach reach) {
        this.reach = reach;
        this.pipelines = new Pipelines(reach);
    }

    /** Whether the call makes a list whose order no code uses. */
    static boolean isUnorderedCopy(Reach reach, Call call) {
        return !call.isLater() && new UnorderedCopies(reach).makesUnorderedCopy(call);
    }

    private boolean makesUnorderedCopy(Call call) {
        if (call.is(CREATES_COPY)) {
            return reach.sources(call.receiver())
                    .allMatch(created -> created.opcode() == Opcodes.NEW && followResult(created));
        }
        return (call.is(RETURNS_COPY) || pipelines.collectsList(call)) && followResult(call);
    }

    private boolean followResult(Site site) {
        return !followed.add(site.instruction())
                || site.code().acceptsAllUses(site.instruction()::equals, this::isHarmless);
    }

    private boolean followArgument(Code method, int argument) {
        return !followed.add(List.of(method, argument))
                || method.acceptsAllUses(ValueSources.argument(argument), this::isHarmless);
    }

    private boolean isHarmless(Site user, int operand) {
        if (user instanceof Call call) {
            return !call.isLater() && isHarmlessArgument(call, operand);
        }
        return switch (user.opcode()) {
            case Opcodes.CHECKCAST, Opcodes.IFNULL, Opcodes.IFNONNULL -> true;
            case Opcodes.ARETURN -> followCallers(user);
            default -> false;
        };
    }

    private boolean isHarmlessArgument(Call call, int argument) {
        if (reach.knowsAllTargets(call)) {
            return reach.targets(call).stream().allMatch(target -> followArgument(target, argument));
        }
        if (call.is(RETURNS_COPY)) {
            return followResult(call);
        }
        if (call.is(CREATES_COPY)) {
            return argument == 0 || makesUnorderedCopy(call);
        }
        return argument == 0 && isHarmlessMethod(call);
    }

    /** The receiver of the call is the list, or a stream of its elements. */
    private boolean isHarmlessMethod(Call call) {
        if (pipelines.isPureStep(call) || pipelines.collectsList(call)) {
            return followResult(call);
        }
        return call.is(IGNORES_ORDER) || pipelines.dropsOrder(call) || pipelines.findsUniqueExtreme(call);
    }

    private boolean followCallers(Site result) {
        Code method = result.code();
        return reach.isOnlyCalledDirectly(result)
                && !mayBeCalledByLibrary(method)
                && reach.callers(method).stream().allMatch(call -> !call.isLater() && followResult(call));
    }

    /** The call graph lacks the calls that a library makes on an injected object. A generic method has another descriptor there. */
    private boolean mayBeCalledByLibrary(Code method) {
        return reach.load(method, method.owner().name).stream()
                .flatMap(Classes::withSupertypes)
                .filter(type -> !reach.applicationCode().contains(type))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(declared -> declared.getName().equals(method.name()));
    }
}
