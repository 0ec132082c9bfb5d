package io.raftify.cli.dump;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a dump prints.
 *
 * @param beans empty for all
 * @param fields each with or without its bean and a dot; empty for all
 * @param doubtful whether to include rows that are not known to be current
 * @param commands whether to include the commands after the snapshot
 */
public record Selection(List<String> beans, List<String> fields, boolean doubtful, boolean commands) {

    boolean includesAll() {
        return beans.isEmpty() && fields.isEmpty();
    }

    boolean includes(Owner owner) {
        return (beans.isEmpty() || beans.contains(owner.bean()))
                && (fields.isEmpty() || fields.stream().anyMatch(owner::isNamed));
    }

    /** A misspelled name must not look like empty state. */
    void requireMatches(Collection<Owner> owners) {
        List<Owner> included = owners.stream().filter(this::includes).toList();
        for (String bean : beans) {
            require(included.stream().anyMatch(owner -> owner.bean().equals(bean)), "--bean " + bean, owners);
        }
        for (String field : fields) {
            require(included.stream().anyMatch(owner -> owner.isNamed(field)), "--field " + field, owners);
        }
    }

    private static void require(boolean matches, String option, Collection<Owner> owners) {
        if (!matches) {
            throw new DumpException("Not dumped: " + option + " matches nothing. The snapshot has "
                    + owners.stream().map(Owner::toString).sorted().collect(Collectors.joining(", ")) + ".");
        }
    }
}
