package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.replication.analysis.CallGraph.Signature;
import io.raftify.replication.analysis.CommandPaths.Step;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.ResolvableType;

/** Finds the events that a listener passes on, by publishing or by returning them. */
@NullMarked
final class ForwardedEvents {

    private static final Pattern PUBLISHES = Pattern.compile("org/springframework/\\S+ publishEvent\\(");

    private final Reach reach;
    private final CommandPaths paths;

    /** @param reach the code of the listeners */
    ForwardedEvents(Reach reach) {
        this.reach = reach;
        List<Site> publishers = reach.sites().filter(ForwardedEvents::publishes).toList();
        this.paths = new CommandPaths(reach, reach.leadingTo(publishers));
    }

    /** @param isEnd the steps that the search skips */
    PublishedEvents of(BeanMethod listener, Predicate<Step> isEnd) {
        Signature entry = listener.entry();
        Predicate<Site> runs = CommandCalls.runBy(entry, reach);
        PublishedEvents events = new PublishedEvents(
                reach, () -> PublishedEvents.createdBy(reach.calls().filter(runs), reach));
        for (Step step : paths.allFrom(entry, isEnd)) {
            if (!isEnd.test(step)) {
                reach.sitesOf(step.node()).stream()
                        .filter(ForwardedEvents::publishes)
                        .forEach(call -> events.add(call, call.operands().getLast()));
            }
        }
        CommandPaths.bodiesOf(entry, reach)
                .filter(body -> !isEnd.test(new Step(body, listener.bean(), Set.of(), null)))
                .flatMap(body -> reach.code(body).sites().stream())
                .filter(site -> site.opcode() == Opcodes.ARETURN)
                .forEach(site -> addResult(listener, site, events));
        return events;
    }

    private static boolean publishes(Site site) {
        return site instanceof Call call && call.is(PUBLISHES);
    }

    /** Spring publishes each element of a returned collection or array. */
    private static void addResult(BeanMethod listener, Site exit, PublishedEvents events) {
        ResolvableType result = ResolvableType.forMethodReturnType(listener.method(), listener.bean());
        ResolvableType element = result.isArray()
                ? result.getComponentType()
                : result.asCollection().getGeneric();
        if (element.equals(ResolvableType.NONE)) {
            events.add(exit, exit.operand(0));
        } else {
            events.addSubtypes(exit, element.toClass());
        }
    }
}
