package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedTimer;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.Summary.Lines;
import io.raftify.replication.bytecode.Walk;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Finds the commands and timers whose outcome after an exception may change at format level 5. */
@NullMarked
final class KeptChanges {

    private static final Pattern SCHEDULES = Pattern.compile("io/raftify/annotation/CommandContext schedule");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$?\\{[^}]*}");

    private final Reach reach;
    private final Summaries summaries;
    private final NestedAtomicRule nested;
    private final CommandPaths paths;

    KeptChanges(Reach reach, Summaries summaries, NestedAtomicRule nested) {
        this.nested = nested;
        this.reach = reach;
        this.summaries = summaries;
        List<Site> schedules = reach.sites().filter(KeptChanges::schedules).toList();
        this.paths = new CommandPaths(reach, reach.leadingTo(schedules));
    }

    /** See {@link ApplicationAnalysis#keptChanges()}. */
    Map<Method, String> among(List<Command> commands) {
        Map<Command, Map<Command, Call>> scheduled = scheduledTimers(commands);
        Map<Method, String> kept = new LinkedHashMap<>();
        for (Command command : commands) {
            List<String> reasons = new ArrayList<>();
            if (command.atomicity() == Atomicity.DEFAULT) {
                summaries
                        .of(command.entry())
                        .failureAfterWrite()
                        .map(Lines::describe)
                        .ifPresent(reasons::add);
                cycleOf(command, scheduled).ifPresent(reasons::add);
            }
            if (command.atomicity() != Atomicity.KEEPS) {
                reasons.addAll(nested.changesAtLevel5(command));
            }
            if (!reasons.isEmpty()) {
                kept.putIfAbsent(command.method(), String.join(", and ", reasons));
            }
        }
        return kept;
    }

    private static boolean schedules(Site site) {
        return site instanceof Call call && call.name().startsWith("schedule") && call.is(SCHEDULES);
    }

    private static Optional<String> cycleOf(Command timer, Map<Command, Map<Command, Call>> scheduled) {
        Map<Command, Call> next = scheduled.getOrDefault(timer, Map.of());
        Call own = next.get(timer);
        if (own != null) {
            return Optional.of("it can schedule its own task at " + own.place());
        }
        return next.entrySet().stream()
                .filter(other -> Walk.<Command>stream(
                                Stream.of(other.getKey()),
                                each -> scheduled.getOrDefault(each, Map.of()).keySet().stream())
                        .anyMatch(timer::equals))
                .findFirst()
                .map(other -> "it can schedule a task at " + other.getValue().place() + " that leads back to its own");
    }

    /** For each timer, the timers that it can schedule, each with the call that does so. */
    private Map<Command, Map<Command, Call>> scheduledTimers(List<Command> commands) {
        Map<Command, Pattern> timers = new LinkedHashMap<>();
        for (Command command : commands) {
            ReplicatedTimer timer = AnnotatedElementUtils.findMergedAnnotation(command.method(), ReplicatedTimer.class);
            if (timer != null) {
                String name = Stream.of(PLACEHOLDER.split(timer.value(), -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*"));
                timers.put(command, Pattern.compile(name));
            }
        }
        Map<Command, Map<Command, Call>> scheduled = new LinkedHashMap<>();
        timers.keySet().forEach(timer -> scheduled.put(timer, scheduledBy(timer, timers)));
        return scheduled;
    }

    private Map<Command, Call> scheduledBy(Command timer, Map<Command, Pattern> timers) {
        List<Site> sites = paths.allFrom(timer.entry()).stream()
                .flatMap(step -> reach.sitesOf(step.node()).stream())
                .toList();
        Set<Code> methods = sites.stream().map(Site::code).collect(Collectors.toSet());
        Map<Command, Call> scheduled = new LinkedHashMap<>();
        sites.stream().filter(KeptChanges::schedules).map(Call.class::cast).forEach(call -> {
            List<String> names = namesOf(call, methods);
            timers.forEach((other, name) -> {
                if (names.isEmpty() || names.stream().anyMatch(name.asMatchPredicate())) {
                    scheduled.putIfAbsent(other, call);
                }
            });
        });
        return scheduled;
    }

    /**
     * The names of the tasks that a call can schedule. Empty if a name is computed, and so may be any name.
     *
     * @param methods those between the timer and the call. The names that other callers pass to a shared helper do not count
     */
    private List<String> namesOf(Call schedule, Set<Code> methods) {
        List<Site> origins = new Trace(reach, schedule.passed().get(0)).origins(call -> false);
        List<String> names = new ArrayList<>();
        for (Site origin : origins) {
            boolean ofOtherCaller = !methods.contains(origin.code())
                    && origin.code()
                            .calls()
                            .flatMap(call -> reach.targets(call).stream())
                            .anyMatch(methods::contains);
            if (ofOtherCaller) {
                continue;
            }
            if (origin.instruction() instanceof LdcInsnNode constant) {
                names.add(constant.cst.toString());
            } else if (origin instanceof Call computed && reach.bodies(computed).isEmpty()) {
                return List.of();
            }
        }
        return List.copyOf(names);
    }
}
