package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.FieldNode;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.analysis.Entry.Kind;
import io.raftify.replication.bytecode.Walk;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nothing may change this member alone. So no call of a command or query goes past the proxy, except as part of a command that
 * came through the log, or of a query that promises as much; and only commands change replicated state, and nothing else.
 * That a state field is assigned, or that the container in it is changed, is certain, and refused; what is done to something
 * inside it can be told from names alone, so that is a finding.
 */
record LocalRule(Program program, BeanClasses classes, Report report) {

    static final Pattern CHANGE = Pattern.compile(
            "(java/(util/(?!stream/)|lang/StringBu)\\S+|io/raftify/replication/StoredMap) (accumulate|add|append"
                    + "|clear|compareAndSet|compute|decrement|delete|drainTo|flip|getAnd|increment|insert|lazySet|merge|offer|poll|pop"
                    + "|push|put|remove|replace|retain|set|sort|update)");

    /** Kotlin's extension functions change their first argument, and its other mutators their receiver. */
    static final Pattern KOTLIN_CHANGE = Pattern.compile("kotlin/collections/\\w+Kt (addAll|fill|putAll|remove\\w+"
            + "|retainAll|reverse|shuffle|sort|sortDescending|sortWith)[($]"
            + "|kotlin/collections/ArrayDeque (add|clear|remove|retain|set)|kotlin/properties/\\w+ setValue");

    /** Kotlin inlines these calls. */
    private static final Pattern JDK_REORDER = Pattern.compile("java/util/Collections (fill|shuffle)");

    private static final Pattern KOTLIN_PART = Pattern.compile(
            "kotlin/collections/(ArrayDeque|\\w+Kt) "
                    + "(elementAt|first|get|getValue|last|single)(OrNull)?\\(|kotlin/Lazy getValue|java/lang/Iterable iterator");

    private static final String INDEX = "Lio/raftify/replication/StoredIndex;";

    private static final Pattern SETTER = Pattern.compile("\\S+ set\\p{Lu}\\S+\\)V");

    /** What these give is a part of what they are asked of. */
    private static final Pattern PART = Pattern.compile(
            "(java/util/(?!stream/)\\S+|io/raftify/replication/StoredMap) (?!toArray|toString|clone|hashCode|<init>)");

    private static final Pattern KEEPS = Pattern.compile(
            "(java/util|org/springframework/util|com/google/common/collect)/(?!stream/)\\S+ (add|offer|push|put|set)");
    /** They ask an object who it is, or look at it for the duration of the call. */
    private static final Pattern LOOK = Pattern.compile("\\S+ (equals|requireNonNull|notNull)");

    void look(Site site) {
        if (site instanceof Call call) {
            Code target = program.target(call);
            Mark mark = target != null ? classes.mark(target) : null;
            if (target != null && mark != null) {
                report.entriesTo(call).forEach(entry -> pastProxy(entry, call, target, mark));
            } else if (!call.isLater()) {
                handedOut(call, target);
                keptInCollection(call);
                boolean setter = call.is(SETTER)
                        && !classes.isOwn(call.owner())
                        && !call.owner().startsWith("java/");
                if (!call.isStatic() && (setter || call.is(CHANGE))) {
                    changed(call, call.receiver(), !setter, call.name() + "()");
                } else if (call.is(KOTLIN_CHANGE) || (call.code().isKotlin() && call.is(JDK_REORDER))) {
                    changed(call, call.arguments().get(0), true, call.name() + "()");
                }
            }
            return;
        }
        FieldNode field = program.ownField(site);
        if (site.isAssignment()) {
            assigned(site, field);
        } else if (site.opcode() >= Opcodes.IASTORE && site.opcode() <= Opcodes.SASTORE) {
            changed(site, site.operand(2), true, "an element");
        } else if (field != null && isStateOrIndex(field) && !isReviewed(field, Cause.LOCAL_READ)) {
            Cause cause = isAccessor(site.code(), "get", field.name) ? Cause.LOCAL_PROPERTY : Cause.LOCAL_READ;
            report.find(Set.of(Kind.PLAIN), cause, site, field.name);
        }
    }

    private static boolean isReviewed(FieldNode field, Cause cause) {
        return Code.isReviewed(field.visibleAnnotations, cause.kind());
    }

    static boolean isStateOrIndex(FieldNode field) {
        return BeanClasses.isState(field) || field.desc.equals(INDEX);
    }

    /** Whether the method is the getter or setter of a Kotlin property. An {@code internal} one has a suffix. */
    private static boolean isAccessor(Code code, String prefix, String property) {
        return code.isKotlin() && code.name().split("[$-]", 2)[0].equalsIgnoreCase(prefix + property);
    }

    // Calls.

    private void pastProxy(Entry entry, Call call, Code target, Mark called) {
        Mark caller = classes.mark(entry.code());
        if (entry.kind() == Kind.COMMAND || caller != null && caller.isAsFreshAs(called)) {
            return;
        }
        String first = entry.code().describe(true);
        String mark = called.isCommand() ? "@ReplicatedCommand" : "@ReplicatedQuery";
        String proxy = "Call it on the proxy, from another bean or by a self reference: inject ObjectProvider<"
                + classes.bean().getSimpleName() + "> and call getObject()." + target.name() + "(...)";
        report.refuse(
                entry,
                call,
                (caller != null ? ", a " + caller.kind() + "," : "") + " calls the " + called.kind() + " "
                        + target.describe(true) + " on 'this'",
                called.isCommand()
                        ? "past the proxy: it would not go through the log but change this member alone."
                        : "past the proxy: it could see old data or a half-applied command.",
                switch (entry.kind()) {
                    case INITIALISER ->
                        proxy + " when the application is ready, for example from an ApplicationRunner.";
                    case QUERY -> "Make " + first + " a " + mark + (called.isCommand() ? "." : " that is as fresh.");
                    default -> proxy + "; or make " + first + " a " + mark + ", as part of which it then runs.";
                });
    }

    /** The bean behind its proxy, given to code that can call its commands and cannot be looked into. */
    private void handedOut(Call call, @Nullable Code target) {
        if (target == null && !call.is(LOOK) && call.passedAs(this::hasMarks).anyMatch(this::holdsSelf)) {
            report.find(EnumSet.allOf(Kind.class), Cause.LEAK, call, "to " + call.describe());
        }
    }

    /** Whoever takes the bean from that collection can call its commands. A type without commands and queries does not let it. */
    private void keptInCollection(Call call) {
        if (!call.is(KEEPS) || call.arguments().isEmpty()) {
            return;
        }
        Stream<Site> elements = call.arguments().stream().skip(1).flatMap(program::sources);
        boolean callable = Walk.<Site>stream(elements, site -> partsOf(site).flatMap(program::sources))
                .filter(source -> Containers.handedOn(source) == null && mayHaveMarks(source))
                .anyMatch(source -> holdsSelf(new SourceValue(1, source.instruction())));
        if (callable && isInAField(call.arguments().get(0))) {
            report.find(EnumSet.allOf(Kind.class), Cause.LEAK, call, "to a collection, by " + call.describe());
        }
    }

    /** An element may wrap the bean, as a subscription does. The bean's own code creates such objects for its commands. */
    private Stream<SourceValue> partsOf(Site element) {
        if (element.opcode() == Opcodes.NEW && !classes.isOwn(element.code())) {
            return element.callsOnResult()
                    .filter(call -> call.name().equals("<init>"))
                    .flatMap(call -> call.passed().stream());
        }
        return Stream.ofNullable(Containers.handedOn(element)).flatMap(List::stream);
    }

    private boolean mayHaveMarks(Site source) {
        String type = DefaultTexts.typeOf(source).getInternalName();
        return hasMarks(type) || elementOf(type).equals("java/lang/Object");
    }

    private boolean hasMarks(String type) {
        return classes.hasMarks(elementOf(type));
    }

    /** The internal name of an array's elements, or of the type itself. */
    private static String elementOf(String type) {
        return type.startsWith("[") ? Type.getType(type).getElementType().getInternalName() : type;
    }

    /** Whether the value may be the bean itself, also after a null check or in an array. */
    private boolean holdsSelf(SourceValue value) {
        return program.origins(value, Containers::handedOn).stream().anyMatch(program::isThis);
    }

    private boolean isInAField(SourceValue collection) {
        return program.origins(collection, this::wholes).stream()
                .anyMatch(origin -> origin.instruction() instanceof FieldInsnNode);
    }

    // State.

    private void assigned(Site site, @Nullable FieldNode field) {
        FieldInsnNode instruction = (FieldInsnNode) site.instruction();
        if (!classes.isInOwnPackage(site.code().owner().name) && holdsSelf(site.operand(0))) {
            report.find(EnumSet.allOf(Kind.class), Cause.LEAK, site, "to the field " + instruction.name);
        } else if (site.opcode() == Opcodes.PUTFIELD && field == null) {
            changed(site, site.operand(1), false, instruction.name);
        } else if (site.opcode() == Opcodes.PUTFIELD && field != null && BeanClasses.isState(field)) {
            refuse(site, field, " assigns the field '" + field.name + "', which is @ReplicatedState");
        }
    }

    /** @param certain whether it surely is a change of what the value itself is, and not of something inside it */
    private void changed(Site site, SourceValue value, boolean certain, String how) {
        if (report.entriesTo(site).noneMatch(LocalRule::isOutsideCommands)) {
            return;
        }
        boolean held = certain && program.sources(value).allMatch(this::isOwnField);
        program.ownFields(program.origins(value, this::wholes))
                .filter(BeanClasses::isState)
                .distinct()
                .forEach(field -> {
                    if (held) {
                        refuse(
                                site,
                                field,
                                " changes what the field '" + field.name + "' holds, which is @ReplicatedState, by "
                                        + how);
                    } else if (classes.isOwn(site.code()) && !isReviewed(field, Cause.LOCAL_CHANGE)) {
                        report.find(Set.of(Kind.PLAIN), Cause.LOCAL_CHANGE, site, field.name + ", by " + how);
                    }
                });
    }

    /** Kotlin reads a property through its getter if that is open, and through a generated accessor from a lambda's class. */
    private boolean isOwnField(Site source) {
        Code getter = source instanceof Call call && call.code().isKotlin() ? program.target(call) : null;
        if (getter == null) {
            return program.ownField(source) != null;
        }
        return getter.results().flatMap(program::sources).allMatch(result -> program.ownField(result) != null);
    }

    /** What a value is a part of. */
    private List<SourceValue> wholes(Site site) {
        if (site instanceof Call call) {
            if (call.code().isKotlin() && call.is(KOTLIN_PART)) {
                return List.of(call.arguments().get(0));
            }
            return !call.isStatic() && call.is(PART) ? List.of(call.receiver()) : List.of();
        }
        return switch (site.opcode()) {
            case Opcodes.AALOAD -> List.of(site.operand(1));
            case Opcodes.GETFIELD -> program.ownField(site) == null ? List.of(site.operand(0)) : List.of();
            default -> List.of();
        };
    }

    private static boolean isOutsideCommands(Entry entry) {
        return entry.kind() == Kind.PLAIN || entry.kind() == Kind.QUERY;
    }

    private void refuse(Site site, FieldNode field, String what) {
        report.entriesTo(site)
                .filter(LocalRule::isOutsideCommands)
                .forEach(
                        entry -> report.refuse(
                                entry,
                                site,
                                what,
                                "outside any command: it would change this member alone.",
                                isAccessor(entry.code(), "set", field.name)
                                        ? "Declare the property private, or give it a 'protected set', and change it in a @ReplicatedCommand."
                                        : "Make it a @ReplicatedCommand. If only commands of this bean call it, make it private or protected."));
    }
}
