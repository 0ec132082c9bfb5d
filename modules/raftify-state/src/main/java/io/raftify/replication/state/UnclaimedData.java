package io.raftify.replication.state;

import io.raftify.node.UnsupportedEntryException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Stored data that no field of this application version takes, and that would be lost if the member continued.
 *
 * @param name {@code bean.field}, {@code Class.field} or {@code bean}, as {@code raftify.state.discard} takes it
 */
public record UnclaimedData(Kind kind, String name) {

    /** Where the data was kept. */
    public enum Kind {
        BEAN_FIELD,
        VALUE_FIELD,
        STREAM
    }

    /**
     * Checks that the application has declared every loss.
     *
     * @param source what holds the data, as the subject of a sentence
     * @throws UnsupportedEntryException if it has not
     */
    public static void requireDiscarded(String source, Collection<UnclaimedData> unclaimed, Set<String> discarded) {
        List<UnclaimedData> undeclared =
                unclaimed.stream().filter(each -> !each.isIn(discarded)).toList();
        if (!undeclared.isEmpty()) {
            throw new UnsupportedEntryException(source + " holds data that this version of the application would lose. "
                    + undeclared.stream().map(UnclaimedData::advice).collect(Collectors.joining(" "))
                    + " To delete the data permanently, set raftify.state.discard="
                    + unclaimed.stream().map(UnclaimedData::name).collect(Collectors.joining(","))
                    + " and keep it until a snapshot has followed the next command.");
        }
    }

    /** {@code bean.*} stands for all fields of a bean. */
    private boolean isIn(Set<String> discarded) {
        return discarded.contains(name)
                || (kind != Kind.VALUE_FIELD && discarded.contains(name.substring(0, name.lastIndexOf('.') + 1) + "*"));
    }

    private String advice() {
        String field = name.substring(name.lastIndexOf('.') + 1);
        return switch (kind) {
            case BEAN_FIELD ->
                "There is no field '" + name + "': if it was renamed, declare @ReplicatedState(formerly = \"" + field
                        + "\"); if it moved to another bean, @ReplicatedState(formerly = \"" + name
                        + "\"); if the bean was renamed, mark its class @Formerly(\"" + FormerNames.beanOf(name)
                        + "\").";
            case VALUE_FIELD ->
                "There is no field '" + name + "': if it was renamed, mark it @Formerly(\"" + field + "\").";
            case STREAM ->
                "No bean '" + name + "' implements StreamedState: if the bean was renamed, mark its class @Formerly(\""
                        + name + "\").";
        };
    }
}
