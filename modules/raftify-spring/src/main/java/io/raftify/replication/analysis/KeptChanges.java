package io.raftify.replication.analysis;

import io.raftify.annotation.ReplicatedTimer;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.replication.analysis.Application.Atomicity;
import io.raftify.replication.analysis.Summary.Lines;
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

/** Finds the commands and timers that state no {@code atomic}, and may rely on keeping their changes after an exception. */
@NullMarked
final class KeptChanges {

    private static final Pattern SCHEDULES = Pattern.compile("io/raftify/annotation/CommandContext schedule");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$?\\{[^}]*}");

    private final Reach reach;
    private final Summaries summaries;
    private final CommandPaths paths;

    KeptChanges(Reach reach, Summaries summaries) {
        this.reach = reach;
        this.summaries = summaries;
        List<Site> schedules = reach.sites().filter(KeptChanges::schedules).toList();
        this.paths = new CommandPaths(reach, reach.leadingTo(schedules));
    }

    /** See {@link ApplicationAnalysis#keptChanges()}. */
    Map<Method, String> among(List<Command> commands) {
        Map<Method, String> kept = new LinkedHashMap<>();
        for (Command command : commands) {
            if (command.atomicity() == Atomicity.DEFAULT) {
                List<String> reasons = new ArrayList<>();
                summaries
                        .of(command.entry())
                        .failureAfterWrite()
                        .map(Lines::describe)
                        .ifPresent(reasons::add);
                scheduleOfItself(command)
                        .ifPresent(call -> reasons.add("it can schedule its own task at " + call.place()));
                if (!reasons.isEmpty()) {
                    kept.putIfAbsent(command.method(), String.join(", and ", reasons));
                }
            }
        }
        return kept;
    }

    private static boolean schedules(Site site) {
        return site instanceof Call call && call.name().startsWith("schedule") && call.is(SCHEDULES);
    }

    private Optional<Call> scheduleOfItself(Command command) {
        ReplicatedTimer timer = AnnotatedElementUtils.findMergedAnnotation(command.method(), ReplicatedTimer.class);
        if (timer == null) {
            return Optional.empty();
        }
        String ownName = Stream.of(PLACEHOLDER.split(timer.value(), -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
        List<Site> sites = paths.allFrom(command.entry()).stream()
                .flatMap(step -> reach.sitesOf(step.node()).stream())
                .toList();
        Set<Code> methods = sites.stream().map(Site::code).collect(Collectors.toSet());
        return sites.stream()
                .filter(KeptChanges::schedules)
                .map(Call.class::cast)
                .filter(call -> mayName(ownName, call, methods))
                .findFirst();
    }

    /**
     * A name that is computed may be any name.
     *
     * @param methods those between the timer and the call. The names that other callers pass to a shared helper do not count
     */
    private boolean mayName(String ownName, Call schedule, Set<Code> methods) {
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
                return true;
            }
        }
        return names.isEmpty() || names.stream().anyMatch(name -> name.matches(ownName));
    }
}
