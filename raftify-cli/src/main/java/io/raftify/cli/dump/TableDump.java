package io.raftify.cli.dump;

import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.state.PlainImage.Section;
import io.raftify.replication.stored.PlainMap;
import io.raftify.replication.timers.PlainTimers;
import io.raftify.storage.table.TableSalvage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints the rows of the tables. A first pass compares them with the digests in the state file, which overrule the checksums of
 * the table files: a match proves that damage has cost no row, and a mismatch without damage that no row can be trusted.
 */
final class TableDump {

    private static final long NO_TABLE = -1;
    private static final List<String> OWN_PREFIXES = List.of("map.", "task.", "raftify.");

    private enum Trust {
        ALL,
        CERTAIN_ROWS,
        NONE
    }

    private record Printed(TableContent content, Trust trust) {}

    private final TableSalvage salvage;
    private final Report report;

    /** Null if the names of the tables are lost. */
    private final @Nullable Map<String, Long> ids;

    private final Map<String, TableContent> selected = new TreeMap<>();
    private final Map<Long, PlainMap.Digest> digests = new HashMap<>();
    private final Map<Long, Long> sizes = new HashMap<>();
    private final Map<Long, List<Printed>> printed = new HashMap<>();

    TableDump(TableSalvage salvage, Report report) {
        this.salvage = salvage;
        this.report = report;
        this.ids = salvage.tables();
    }

    private Set<String> names() {
        return ids == null ? Set.of() : ids.keySet();
    }

    /** The stored maps, according to the names of their tables. */
    Set<Owner> owners() {
        return names().stream()
                .map(table -> PlainMap.fieldOf(table, names()))
                .filter(Objects::nonNull)
                .map(Owner::parse)
                .collect(Collectors.toSet());
    }

    void print(StateFile state, ImageDump image) throws IOException {
        select(state, image);
        boolean unknown = ids == null && !(state.isCertain() && state.isImage());
        boolean unnamed = unknown;
        if (selected.isEmpty() && !unnamed) {
            return;
        }
        PlainTimers timers = image.timers();
        summarize(timers);
        for (Map.Entry<String, TableContent> table : selected.entrySet()) {
            unnamed |= !assess(table.getKey(), table.getValue(), state.isCertain(), timers) && ids == null;
        }
        if (unknown) {
            report.gap(new Line("gap").with("file", "tables"), "no intact file tells which tables the snapshot has");
        }
        if (unnamed) {
            sizes.keySet()
                    .forEach(id ->
                            printed.putIfAbsent(id, List.of(new Printed(new TableContent.Unnamed(id), Trust.NONE))));
        }
        salvage.read((id, key, value, certain) -> {
            for (Printed table : printed.getOrDefault(id, List.of())) {
                print(table, key, value, table.trust() == Trust.ALL || (certain && table.trust() != Trust.NONE));
            }
        });
    }

    private void select(StateFile state, ImageDump image) throws IOException {
        if (state.isCertain()) {
            image.maps()
                    .forEach((section, map) -> selected.put(
                            map.table(), new TableContent.Entries(Owner.of(section), valuesOf(section), map)));
        }
        PlainTimers timers = image.timers();
        if (timers != null) {
            timers.sizes()
                    .keySet()
                    .forEach(task -> selected.put(PlainTimers.tableOf(task), new TableContent.Timers(task)));
        }
        for (String table : names()) {
            if (OWN_PREFIXES.stream().noneMatch(table::startsWith) || (state.isCertain() && !state.isImage())) {
                if (report.selection().includesAll() && !table.startsWith("raftify.")) {
                    selected.put(table, new TableContent.Bytes(table));
                }
            } else if (!state.isCertain()) {
                selectByName(table, state, image);
            }
        }
    }

    private void selectByName(String table, StateFile state, ImageDump image) throws IOException {
        String task = PlainTimers.taskOf(table);
        if (task != null && report.selection().includes(Owner.TIMERS)) {
            selected.put(table, new TableContent.Timers(task));
        }
        String field = PlainMap.fieldOf(table, names());
        if (field != null && report.selection().includes(Owner.parse(field))) {
            Owner owner = Owner.parse(field);
            SchemaType values = image.sections().stream()
                    .filter(section -> Owner.of(section).equals(owner))
                    .map(TableDump::valuesOf)
                    .findFirst()
                    .orElse(SchemaType.UNKNOWN);
            selected.put(table, new TableContent.Entries(owner, values, state.findMap(table)));
        }
    }

    private static SchemaType valuesOf(Section map) {
        return SchemaType.parse(map.schema()).argument(1);
    }

    private void summarize(@Nullable PlainTimers timers) throws IOException {
        Map<Long, TableContent> byId = new HashMap<>();
        selected.forEach((name, content) -> byId.put(idOf(name), content));
        salvage.read((id, key, value, certain) -> {
            TableContent content = byId.get(id);
            sizes.merge(id, 1L, Long::sum);
            if (ids == null || content instanceof TableContent.Entries) {
                digests.computeIfAbsent(id, any -> new PlainMap.Digest()).add(key, value);
            } else if (timers != null && content instanceof TableContent.Timers task) {
                timers.count(task.task(), key, value);
            }
        });
    }

    private long idOf(String table) {
        return ids == null ? NO_TABLE : ids.getOrDefault(table, NO_TABLE);
    }

    /** Reports the gaps of a table, decides which of its rows to print, and returns whether they are proven to be complete. */
    private boolean assess(String name, TableContent content, boolean stateIsCertain, @Nullable PlainTimers timers) {
        long id = idOf(name);
        boolean proven = false;
        boolean refuted = false;
        if (content instanceof TableContent.Entries entries && entries.map() != null) {
            PlainMap map = entries.map();
            id = ids != null ? id : findByDigest(map);
            proven = map.matches(digests.getOrDefault(id, new PlainMap.Digest()));
            refuted = !proven && stateIsCertain;
        } else if (content instanceof TableContent.Timers task && timers != null) {
            long expected = timers.sizes().getOrDefault(task.task(), 0L);
            refuted = sizes.getOrDefault(id, 0L) != expected;
            proven = !refuted && (expected == 0 || timers.isComplete());
        }
        List<TableSalvage.Gap> gaps = proven ? List.of() : salvage.gaps(id);
        for (TableSalvage.Gap gap : gaps) {
            report.gap(
                    content.line("gap")
                            .optional("after", bound(content, gap.after()))
                            .optional("upTo", bound(content, gap.upTo())),
                    gap.cause());
        }
        Trust trust = proven ? Trust.ALL : Trust.CERTAIN_ROWS;
        if (refuted && gaps.isEmpty()) {
            report.gap(content.line("gap"), "its rows differ from those that the snapshot recorded");
            trust = Trust.NONE;
        }
        printed.computeIfAbsent(id, any -> new ArrayList<>()).add(new Printed(content, trust));
        return proven;
    }

    private long findByDigest(PlainMap map) {
        return digests.entrySet().stream()
                .filter(table -> map.matches(table.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(NO_TABLE);
    }

    /** Null, which widens the gap, if there is no such bound or it cannot be decoded. */
    private static @Nullable Object bound(TableContent content, byte @Nullable [] key) {
        try {
            return key == null ? null : content.key(key);
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private void print(Printed table, byte[] key, byte[] value, boolean certain) {
        Line line;
        try {
            line = table.content().row(key, value);
        } catch (IOException | RuntimeException malformed) {
            line = table.content().line("row").with("key", key).with("value", value);
            if (certain) {
                report.gap(table.content().line("gap"), "a row cannot be decoded, and is printed as bytes");
            }
        }
        report.print(line, certain);
    }
}
