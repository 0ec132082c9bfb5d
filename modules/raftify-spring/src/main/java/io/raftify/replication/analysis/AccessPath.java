package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceValue;
import io.raftify.replication.bytecode.ValueSources;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * How a method gets to an object, as in {@code lane.waiting}. Equal paths lead to the same object while their fields are not assigned.
 *
 * @param root the argument or instruction at which the path begins
 */
@NullMarked
record AccessPath(Site root, List<Field> fields) {

    /** Empty unless the value has exactly one source. */
    static Optional<AccessPath> of(Reach reach, SourceValue value) {
        return reach.sources(value)
                .filter(_ -> value.insns.size() == 1)
                .findAny()
                .map(source -> of(reach, source));
    }

    /** Whether two values of one method have the same path. */
    static boolean isSame(Reach reach, SourceValue first, SourceValue second) {
        Optional<AccessPath> path = of(reach, first);
        return path.isPresent() && path.equals(of(reach, second));
    }

    private static AccessPath of(Reach reach, Site source) {
        return fieldReadBy(reach, source)
                .flatMap(field -> of(reach, source.receiver()).map(owner -> owner.followedBy(field)))
                .orElseGet(() -> new AccessPath(source, List.of()));
    }

    /** The field of its receiver that the instruction reads, directly or through a getter. */
    private static Optional<Field> fieldReadBy(Reach reach, Site site) {
        if (site instanceof Call call && !call.isLater() && reach.targets(call).size() == 1) {
            Code getter = reach.targets(call).getFirst();
            List<Site> results = getter.results().flatMap(reach::sources).toList();
            return results.stream()
                    .filter(read -> results.size() == 1 && read.opcode() == Opcodes.GETFIELD)
                    .filter(read -> getter.isThis(read.receiver()))
                    .findAny()
                    .map(reach::field);
        }
        return Optional.of(site)
                .filter(read -> read.opcode() == Opcodes.GETFIELD)
                .map(reach::field);
    }

    private AccessPath followedBy(Field field) {
        return new AccessPath(
                root, Stream.concat(fields.stream(), Stream.of(field)).toList());
    }

    /** The paths to the same object in the methods that the call runs. */
    Stream<AccessPath> inTargetsOf(Reach reach, Call call) {
        return IntStream.range(0, call.arguments().size())
                .boxed()
                .flatMap(position -> of(reach, call.arguments().get(position)).flatMap(this::fieldsAfter).stream()
                        .flatMap(rest -> argumentsAt(reach, call, position).map(start -> new AccessPath(start, rest))));
    }

    private Optional<List<Field>> fieldsAfter(AccessPath start) {
        int length = start.fields.size();
        boolean isPrefix = length <= fields.size() && start.equals(new AccessPath(root, fields.subList(0, length)));
        return isPrefix ? Optional.of(fields.subList(length, fields.size())) : Optional.empty();
    }

    /** The argument at this position, in each method that the call runs. */
    static Stream<Site> argumentsAt(Reach reach, Call call, int position) {
        return reach.targets(call).stream()
                .flatMap(target -> target.sites().stream().limit(1))
                .map(Site::before)
                .flatMap(AccessPath::localsOf)
                .flatMap(reach::sources)
                .filter(source -> ValueSources.argument(position).test(source.instruction()));
    }

    private static Stream<SourceValue> localsOf(Frame<SourceValue> frame) {
        return IntStream.range(0, frame.getLocals()).mapToObj(frame::getLocal);
    }
}
