package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.Instructions;
import io.raftify.replication.bytecode.ValueSources;
import io.raftify.replication.bytecode.Walk;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * The methods of the bean, their lambdas and inner classes, and what they call in classes of the same packages: who calls
 * whom, and where values come from.
 */
final class Program {

    /** Far more than any bean has; a bound all the same, since this happens while the application starts. */
    private static final int MOST_METHODS = 5_000;

    static final String MARKED =
            Type.getDescriptor(ReplicatedCommand.class) + "|" + Type.getDescriptor(ReplicatedQuery.class);

    /** These methods of the JDK use a lambda for one computation. */
    private static final Pattern RUNS_LAMBDA = Pattern.compile("java/util/(stream/|Optional)"
            + "|java/(util/\\w+|lang/Iterable) (compute|forEach|merge|removeIf|replaceAll|setAll|sort)");

    private final ClassFiles files;
    private final BeanClasses classes;
    private final Map<MethodNode, Code> codes = new LinkedHashMap<>();
    private final Deque<Code> waiting = new ArrayDeque<>();
    private final Map<Code, Set<Code>> successors = new HashMap<>();
    private final Map<Site, Code> targets = new HashMap<>();
    private final MultiValueMap<Code, Call> callers = new LinkedMultiValueMap<>();
    private final MultiValueMap<FieldNode, Site> assignments = new LinkedMultiValueMap<>();

    Program(ClassFiles files, Class<?> bean, Class<?> ownForm) {
        this.files = files;
        this.classes = new BeanClasses(files, bean, ownForm);
        classes.own().forEach(each -> each.methods.forEach(method -> code(each, method)));
        for (Code next = waiting.poll(); next != null; next = waiting.poll()) {
            next.sites().forEach(this::look);
        }
    }

    private void look(Site site) {
        if (site instanceof Call call) {
            if (call.passedAs(classes::hasMarks).findAny().isPresent()) {
                classes.admit(call.owner());
            }
            Code target = isCallbackOfOtherPackage(call) ? null : resolve(call);
            if (target != null) {
                targets.put(call, target);
                callers.add(target, call);
            }
        } else if (site.isAssignment()) {
            FieldNode field = classes.field((FieldInsnNode) site.instruction());
            if (field != null) {
                assignments.add(field, site);
            }
        }
        calledBack(site);
    }

    BeanClasses classes() {
        return classes;
    }

    Collection<Code> codes() {
        return codes.values();
    }

    // Calls.

    /** The method that a call runs, if its class is looked into, and if the receiver is the bean where it may be. */
    private @Nullable Code resolve(Call call) {
        Code named = find(call.owner(), call.name() + call.descriptor());
        if (call.isVirtual()
                && (named == null || !named.is(Opcodes.ACC_PRIVATE))
                && classes.supertype(call.owner()) != null) {
            return run(call.name() + call.descriptor());
        }
        // A command or query of another bean has its own turn.
        return named != null && !classes.isOwn(named) && BeanClasses.isAnnotated(named.annotations(), MARKED)
                ? null
                : named;
    }

    /** Whether a constructor of another package creates this lambda, and may keep it. Nothing is known of when it runs. */
    private boolean isCallbackOfOtherPackage(Call call) {
        return call.isLater()
                && !call.owner().equals("java/lang/invoke/StringConcatFactory")
                && call.code().name().equals("<init>")
                && !classes.isInOwnPackage(call.code().owner().name)
                && !runsAtOnce(call);
    }

    /** Whether the method that creates the lambda only passes it to the JDK, which runs it there. */
    static boolean runsAtOnce(Call lambda) {
        return lambda.code().acceptsAllUses(lambda.instruction()::equals, (user, operand) -> runsLambda(user));
    }

    private static boolean runsLambda(Site user) {
        return user instanceof Call call && !call.isLater() && call.is(RUNS_LAMBDA);
    }

    /** Which method a call on the bean runs; null if it has none that is the user's. */
    @Nullable Code run(String signature) {
        return find(Type.getInternalName(classes.bean()), signature);
    }

    @Nullable Code find(@Nullable String owner, String signature) {
        ClassNode type = classes.find(owner);
        return type == null
                ? null
                : Stream.concat(
                                Instructions.methods(type, signature)
                                        // Kotlin adds such a bridge for a default method of an interface.
                                        .filter(each -> (each.access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_SYNTHETIC))
                                                != Opcodes.ACC_BRIDGE)
                                        .map(each -> code(type, each)),
                                Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                                        .map(each -> find(each, signature)))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    /** Null if there is nothing to look at, as in an abstract or native method. */
    private @Nullable Code code(ClassNode owner, MethodNode method) {
        Code known = codes.get(method);
        if (known != null || method.instructions.size() == 0) {
            return known;
        }
        if (codes.size() == MOST_METHODS) {
            throw new IllegalStateException("it reaches more than " + MOST_METHODS + " methods");
        }
        Code code = files.code(owner, method);
        codes.put(method, code);
        waiting.add(code);
        return code;
    }

    /**
     * The method that a call runs; null if its class is not looked into. A call of a method of the bean's class is one of the
     * bean itself only if that is the receiver. Most others go through its proxy.
     */
    @Nullable Code target(Call call) {
        Code target = targets.get(call);
        return target == null || !classes.isOwn(target) || target.isStatic() || isSelf(call.receiver()) ? target : null;
    }

    boolean isCalled(Code code) {
        return callers.getOrDefault(code, List.of()).stream().anyMatch(each -> each.code() != code);
    }

    /** The methods that run because a method does: those that it calls, and those of the objects that it makes. */
    Stream<Code> runBy(Code code) {
        return successors
                .computeIfAbsent(
                        code,
                        unused -> code.sites().stream()
                                .flatMap(this::runBy)
                                .collect(Collectors.toCollection(LinkedHashSet::new)))
                .stream();
    }

    private Stream<Code> runBy(Site site) {
        Code called = site instanceof Call call ? target(call) : null;
        return Stream.concat(Stream.ofNullable(called), calledBack(site).stream());
    }

    /**
     * Methods of a new object that has the bean, such as one of an inner class: others call them. Kotlin keeps a function reference that
     * captures nothing in a static field, so reading that field counts as creating it.
     */
    private List<Code> calledBack(Site site) {
        ClassNode type = null;
        boolean hasBean = false;
        if (site instanceof Call call && call.name().equals("<init>") && !classes.isOwn(call.owner())) {
            type = classes.find(call.owner());
            // An object of another package may be called only inside commands. It is a finding if it keeps the bean.
            hasBean = classes.isInOwnPackage(call.owner())
                    && call.passedAs(classes::isOwn).findAny().isPresent();
        } else if (site.opcode() == Opcodes.GETSTATIC && site.code().isKotlin()) {
            type = classes.find(((FieldInsnNode) site.instruction()).owner);
        }
        return type != null && (hasBean || KotlinCode.isAnonymous(type)) && !KotlinCode.isContinuation(type)
                ? instanceMethods(type)
                : List.of();
    }

    private List<Code> instanceMethods(ClassNode type) {
        return type.methods.stream()
                .filter(each -> (each.access & Opcodes.ACC_STATIC) == 0)
                .map(each -> code(type, each))
                .filter(Objects::nonNull)
                .toList();
    }

    // Values.

    /** The instructions and arguments that a value comes from in its own method. */
    Stream<Site> sources(SourceValue value) {
        return files.sources(value);
    }

    /**
     * All that a value may come from, through arguments, results and fields.
     *
     * @param made from which operands the value of an instruction is made, where that depends on what is asked; null if there
     *     is nothing to be said
     */
    Set<Site> origins(SourceValue value, Function<Site, @Nullable List<SourceValue>> made) {
        return Walk.from(
                sources(value).toList(),
                site -> isThis(site) ? Stream.empty() : before(site, made).flatMap(this::sources));
    }

    /** Whether it is the object itself in a method of the bean. */
    boolean isThis(Site site) {
        return classes.isOwn(site.code())
                && !site.code().isStatic()
                && ValueSources.argument(0).test(site.instruction());
    }

    private Stream<SourceValue> before(Site site, Function<Site, @Nullable List<SourceValue>> made) {
        if (site.instruction() instanceof VarInsnNode argument) {
            return callers.getOrDefault(site.code(), List.of()).stream()
                    .map(call -> call.arguments().get(argument.var));
        }
        Code called = targets.get(site);
        if (called != null) {
            return called.results();
        }
        List<SourceValue> operands = made.apply(site);
        if (operands != null || !(site.instruction() instanceof FieldInsnNode field)) {
            return Stream.ofNullable(operands).flatMap(List::stream);
        }
        if (field.name.equals("receiver") && site.code().owner().superName.startsWith("kotlin/jvm/internal/")) {
            // A bound function reference passes its receiver to a constructor of the standard library.
            return callers.entrySet().stream()
                    .filter(each -> each.getKey().owner().equals(site.code().owner())
                            && each.getKey().name().equals("<init>"))
                    .flatMap(each -> each.getValue().stream())
                    .flatMap(call -> call.passed().stream());
        }
        return assignments.getOrDefault(classes.field(field), List.of()).stream()
                .map(each -> each.operand(0));
    }

    /** Whether a value may be the bean's object itself, the one behind its proxy. */
    boolean isSelf(SourceValue value) {
        return origins(value, site -> null).stream().anyMatch(this::isThis);
    }

    /** The field that an instruction reads or assigns, if it is one of the bean itself. */
    @Nullable FieldNode ownField(Site site) {
        boolean own = site.instruction() instanceof FieldInsnNode field
                && classes.isOwn(field.owner)
                && (site.opcode() == Opcodes.GETSTATIC
                        || site.opcode() == Opcodes.PUTSTATIC
                        || isSelf(site.receiver()));
        return own ? classes.field((FieldInsnNode) site.instruction()) : null;
    }

    /** The fields of the bean among those sites. */
    Stream<FieldNode> ownFields(Collection<Site> among) {
        return among.stream().map(this::ownField).filter(Objects::nonNull);
    }
}
