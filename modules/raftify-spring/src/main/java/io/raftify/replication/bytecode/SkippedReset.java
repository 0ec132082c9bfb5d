package io.raftify.replication.bytecode;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds a path through a command that changes an input of a derived field, and passes by a reset that has a condition. */
@NullMarked
final class SkippedReset {

    private static final int MAX_STEPS = 200;

    private final Reach reach;
    private final List<Site> resets;
    private final Set<CallGraph.Node> resetting;
    private final List<Field> related;
    private final Set<List<Object>> visited = new HashSet<>();
    private final Map<Code, Boolean> reliable = new HashMap<>();

    /** The related fields are the derived one and its inputs. */
    SkippedReset(Reach reach, List<Site> resets, Set<CallGraph.Node> resetting, List<Field> related) {
        this.reach = reach;
        this.resets = resets;
        this.resetting = resetting;
        this.related = related;
    }

    boolean follows(Site change) {
        return escapes(change, false);
    }

    /** To the caller of a method that does not reset, the call is the change. */
    private boolean escapes(Site change, boolean skippedInside) {
        if (visited.size() > MAX_STEPS || !visited.add(List.of(change.instruction(), skippedInside))) {
            return false;
        }
        List<Site> own =
                resetsIn(change.code()).filter(site -> !site.equals(change)).toList();
        if (!own.isEmpty() && !canSkip(change.code(), change, own)) {
            return false;
        }
        boolean skipped = skippedInside || !own.isEmpty();
        List<Call> callers = reach.callers(change.code());
        return callers.isEmpty() ? skipped : callers.stream().anyMatch(call -> escapes(call, skipped));
    }

    private Stream<Site> resetsIn(Code method) {
        return method.sites().stream()
                .filter(site -> resets.contains(site)
                        || (site instanceof Call call && resetting.contains(reach.signature(call))));
    }

    private boolean canSkip(Code method, @Nullable Site change, List<Site> own) {
        List<Site> certain = own.stream()
                .filter(site -> resets.contains(site)
                        || !(site instanceof Call call)
                        || reach.targets(call).isEmpty()
                        || reach.targets(call).stream().anyMatch(this::alwaysResets))
                .toList();
        return new ResetPaths(reach, method, change, certain, related).canSkip();
    }

    private boolean alwaysResets(Code method) {
        if (reliable.size() < MAX_STEPS && reliable.putIfAbsent(method, true) == null) {
            List<Site> own = resetsIn(method).toList();
            reliable.put(method, own.isEmpty() || !canSkip(method, null, own));
        }
        return reliable.getOrDefault(method, true);
    }
}
