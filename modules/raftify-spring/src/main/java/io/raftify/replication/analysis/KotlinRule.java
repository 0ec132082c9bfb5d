package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Entry.Kind;
import io.raftify.replication.bytecode.Walk;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The mistakes that only Kotlin code can make. */
record KotlinRule(Program program, Report report) {

    /** Calls that suspend or start a coroutine. The two constructors are inlined from {@code suspendCoroutine} and its like. */
    private static final Pattern WAIT = Pattern.compile("kotlinx/coroutines/\\S+ (launch|async|future|mono|produce|"
            + "\\S+Lkotlin/coroutines/Continuation;\\)Ljava/lang/Object;)"
            + "|(kotlin/coroutines/SafeContinuation|kotlinx/coroutines/CancellableContinuationImpl) <init>");

    private static final Pattern LAZY = Pattern.compile("kotlin/LazyKt lazy");

    void look(Site site) {
        if (!site.code().isKotlin()) {
            return;
        }
        if (site instanceof Call call) {
            if (program.classes().isOwn(call.code()) && call.code().name().equals(call.name() + KotlinCode.DEFAULTS)) {
                checkDefaults(call);
            } else if (call.is(WAIT)) {
                refuseWait(call);
            } else if (call.is(LAZY)) {
                checkLazy(call);
            }
        }
    }

    private void refuseWait(Call call) {
        report.entriesTo(call)
                .filter(entry -> entry.kind() == Kind.COMMAND
                        && isAsynchronous(entry.code())
                        && entry.reachesUnreviewed(call.code(), Deterministic.Kind.THREADS))
                .forEach(entry -> report.refuse(
                        entry,
                        call,
                        " calls " + call.describe(),
                        "but a command cannot wait or start a coroutine: the outcome would depend on each member's timing.",
                        "Do that before or after the call, or in a @LeaderEffect."));
    }

    /** Any other command that starts a coroutine may still be correct, so it only gets a finding. */
    private static boolean isAsynchronous(Code command) {
        return KotlinCode.isSuspending(command.signature())
                || command.signature().endsWith(")Lkotlinx/coroutines/Deferred;");
    }

    private void checkLazy(Call call) {
        SourceValue last = call.passed().get(call.passed().size() - 1);
        Stream<Code> initializers = program.sources(last)
                .flatMap(source -> Stream.ofNullable(source instanceof Call lambda ? program.target(lambda) : null));
        Walk.stream(initializers, program::runBy)
                .flatMap(code -> program.ownFields(code.sites()))
                .filter(BeanClasses::isState)
                .forEach(field -> report.find(Set.of(Kind.INITIALISER), Cause.LAZY, call, field.name));
    }

    /** A caller evaluates default arguments on the proxy, whose own fields are empty. */
    private void checkDefaults(Call withDefaults) {
        Code function = program.run(withDefaults.name() + withDefaults.descriptor());
        if (function == null || program.classes().mark(function) == null) {
            return;
        }
        Walk.<Code>from(List.of(withDefaults.code()), this::runOnProxy)
                .forEach(code -> code.sites().forEach(site -> checkReadOnProxy(function, site)));
    }

    /** The proxy passes all other calls on to the bean. */
    private Stream<Code> runOnProxy(Code caller) {
        return caller.calls()
                .filter(call -> program.classes().isOwn(call.owner()))
                .flatMap(call -> Stream.ofNullable(program.find(call.owner(), call.name() + call.descriptor())))
                .filter(target -> program.classes().isOwn(target)
                        && target.is(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL | Opcodes.ACC_STATIC));
    }

    private void checkReadOnProxy(Code function, Site site) {
        if (site.opcode() != Opcodes.GETFIELD
                || !(site.instruction() instanceof FieldInsnNode read)
                || !program.classes().isOwn(read.owner)) {
            return;
        }
        FieldNode field = program.classes().field(read);
        if (field != null && BeanClasses.isState(field)) {
            report.refuse(
                    function,
                    site,
                    "a default argument of " + function.name() + " reads the replicated property '" + read.name + "' ("
                            + site.place() + "), but callers evaluate it on the bean's proxy, where the property is"
                            + " always null or zero.",
                    "Make the parameter nullable with the default null, and read the property in the function's body.");
        } else if (!function.isReviewed(Cause.DEFAULT_ARGUMENT.kind())) {
            report.add(Cause.DEFAULT_ARGUMENT, site, read.name);
        }
    }
}
