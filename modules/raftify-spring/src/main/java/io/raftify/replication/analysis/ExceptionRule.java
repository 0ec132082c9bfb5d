package io.raftify.replication.analysis;

import io.raftify.annotation.Deterministic.Kind;
import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.analysis.Summary.Failure;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's exceptions that can leave a command, although its outcome cannot store their fields. It follows exceptions only
 * if commands can get hold of such a class, so most applications pay for one pass over their instructions.
 */
@NullMarked
final class ExceptionRule {

    /** An instruction that yields an exception with unfit fields. */
    private record Source(Site site, Class<?> type) {}

    private final Reach reach;
    private final Map<Class<?>, Map<Field, String>> unfit = new HashMap<>();

    ExceptionRule(Reach reach) {
        this.reach = reach;
    }

    List<Finding> check() {
        List<Source> sources = reach.sites()
                .flatMap(site -> classesFrom(site).map(type -> new Source(site, type)))
                .filter(source -> !unfitFieldsOf(source.type()).isEmpty())
                .toList();
        if (sources.isEmpty()) {
            return List.of();
        }
        // A timer has no caller.
        List<Command> commands = Command.allIn(reach).stream()
                .filter(command -> !command.isTimer())
                .filter(command -> CommandPaths.bodiesOf(command.entry(), reach)
                        .noneMatch(body -> reach.code(body).isReviewed(Kind.EXCEPTION)))
                .toList();
        Set<Class<?>> types = sources.stream().map(Source::type).collect(Collectors.toSet());
        Summaries summaries = new Summaries(
                reach,
                new StateWrites(reach),
                commands.stream().map(Command::entry).toList(),
                types::contains);
        List<Source> handedOn = handedOn(sources);
        List<Finding> found = new ArrayList<>();
        Findings findings = new Findings(reach, found);
        for (Command command : commands) {
            summaries.of(command.entry()).endings().forEach((ending, lines) -> {
                Failure failure = ending.failure();
                if (failure != null && failure.onPurpose()) {
                    leaving(command, failure, lines.failure(), handedOn)
                            .forEach(source -> found.addAll(describe(source, command, findings)));
                }
            });
        }
        return List.copyOf(found);
    }

    /** The classes of the object that the instruction creates, or of the exception that it reads from a field. */
    private Stream<Class<?>> classesFrom(Site site) {
        Field field = reach.field(site);
        if (field == null) {
            return classCreatedBy(site).stream();
        }
        return !site.isAssignment() && Throwable.class.isAssignableFrom(field.getType())
                ? reach.assignedValues(field).flatMap(value -> classCreatedBy(value).stream())
                : Stream.empty();
    }

    private Optional<Class<?>> classCreatedBy(Site site) {
        if (site.opcode() == Opcodes.NEW && site.instruction() instanceof TypeInsnNode created) {
            return reach.load(site.code(), created.desc);
        }
        return site instanceof Call call && call.isLater() && call.name().equals("<init>")
                ? reach.load(site.code(), call.owner())
                : Optional.empty();
    }

    /** No caller gets a command's {@code Error} as it is, so its fields make no difference. */
    private Map<Field, String> unfitFieldsOf(Class<?> type) {
        return Exception.class.isAssignableFrom(type)
                        && reach.applicationCode().contains(type)
                        && !Reviews.cover(type, Kind.EXCEPTION)
                ? unfit.computeIfAbsent(type, reach.application()::unfitFieldsOf)
                : Map.of();
    }

    /** The exceptions that reach their {@code throw} through a field or a parameter, where a summary knows only the declared type. */
    private List<Source> handedOn(List<Source> sources) {
        Set<Site> followed =
                reach.sites().flatMap(new Failures(reach)::creationsFor).collect(Collectors.toSet());
        return sources.stream()
                .filter(source -> reach.field(source.site()) != null || !followed.contains(source.site()))
                .filter(source -> !isOnlyACause(source.site()))
                .toList();
    }

    private static boolean isOnlyACause(Site exception) {
        return exception
                .code()
                .acceptsAllUses(
                        exception.instruction()::equals,
                        (user, position) -> user instanceof Call call
                                && (call.name().matches("<init>|initCause|addSuppressed")
                                        || Failures.isHarmless(call)));
    }

    /** The exceptions with unfit fields that a failure of the command stands for. */
    private Stream<Source> leaving(Command command, Failure failure, @Nullable Site thrown, List<Source> handedOn) {
        if (failure.exact()) {
            return Stream.ofNullable(thrown).map(site -> new Source(site, failure.type()));
        }
        return handedOn.stream()
                .filter(source -> failure.type().isAssignableFrom(source.type())
                        && runs(command, List.of(source.site()))
                        && !runs(command, catchesBetween(source.type(), failure.type())));
    }

    private boolean runs(Command command, List<Site> sites) {
        return reach.leadingTo(sites).contains(command.entry());
    }

    /** The instructions in a {@code try} that takes the actual class, although it lets the declared one pass. */
    private List<Site> catchesBetween(Class<?> actual, Class<?> declared) {
        return reach.sites()
                .filter(site -> site.code()
                        .handlersAround(site.instruction())
                        .map(handler -> Catches.typeOf(handler, site.code(), reach))
                        .anyMatch(taken -> taken.isAssignableFrom(actual) && !taken.isAssignableFrom(declared)))
                .toList();
    }

    private List<Finding> describe(Source source, Command command, Findings findings) {
        Map<Field, String> fields = unfitFieldsOf(source.type());
        Finding.Place place = fields.isEmpty() ? null : findings.placeOf(source.site(), Kind.EXCEPTION);
        if (place == null) {
            return List.of();
        }
        // The nearest command may be one that catches the exception.
        Finding.Place inCommand = new Finding.Place(command.bean(), place.line(), place.method(), command.describe());
        Map<String, List<String>> byRemedy = new LinkedHashMap<>();
        fields.forEach((field, remedy) -> byRemedy.computeIfAbsent(remedy, none -> new ArrayList<>())
                .add(field.getDeclaringClass().getSimpleName() + "." + field.getName()));
        List<Finding> found = new ArrayList<>();
        byRemedy.forEach((remedy, names) -> found.add(new Finding(
                inCommand,
                new Finding.Problem(
                        Kind.EXCEPTION,
                        "throws " + source.type().getName() + ", in which " + String.join(" and ", names)
                                + " cannot be serialized",
                        source.type().getName(),
                        "a retry, a client and a caller on a standby would get a RemoteCommandException instead.",
                        remedy))));
        return List.copyOf(found);
    }
}
