package io.raftify.replication.state;

import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.state.ImageFormat.Entry;
import io.raftify.replication.state.ImageFormat.SectionType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;
import org.springframework.util.function.SingletonSupplier;

/**
 * What becomes of each section of an image, and of everything that has none in it.
 *
 * <p>A field takes the section of its own name, else that of the first of its former names that is there, else one that a
 * later build renamed and that was formerly called like it: on the way back nothing is lost either. A field, a
 * streamed state or a whole bean that is not in the image gets the value it had when the application started: it came
 * with a newer version. A section without a field is skipped, and reported as {@linkplain #unclaimed() unclaimed}
 * unless it holds an initial value. A part of the library that is only in the image is refused, since the entries that follow need it.
 */
final class ImagePlan {

    private static final int MAX_CHANGES_SHOWN = 10;

    private final Logger log;

    /** Where a section's content goes; one of the three is there, or none if it is passed over. */
    private record Destination(
            @Nullable BeanState stream,
            @Nullable StateField field,
            @Nullable LibraryState library) {}

    private static final Destination PASSED_OVER = new Destination(null, null, null);

    private final List<Entry> entries;
    private final List<Destination> destinations = new ArrayList<>();
    private final List<UnclaimedData> unclaimed = new ArrayList<>();
    /** What the image does not have, by the name of the section that it would be in. */
    private final Map<Entry, Destination> lacking = new LinkedHashMap<>();

    /** All fields there are, by the names of their sections. */
    private final Map<Entry, StateField> fields = new HashMap<>();

    /** The same, of an image of what the beans began with, in which nothing was renamed. */
    private final @Nullable Map<Entry, StateField> of;

    private final Map<String, List<Entry>> byFormerName = new HashMap<>();
    private final BeanNames beanNames;
    private final SingletonSupplier<Function<String, SchemaType>> writtenTypes = SingletonSupplier.of(this::parser);

    /** @throws IOException if the image does not fit what is here */
    ImagePlan(List<Entry> entries, Collection<BeanState> beans, List<LibraryState> own, boolean quiet)
            throws IOException {
        this.log = quiet ? NOPLogger.NOP_LOGGER : LoggerFactory.getLogger(ImagePlan.class);
        this.entries = entries;
        this.of = null;
        Map<Entry, Integer> written = new HashMap<>();
        for (Entry entry : entries) {
            written.put(name(entry), destinations.size());
            destinations.add(PASSED_OVER);
            entry.formerly()
                    .forEach(former -> byFormerName
                            .computeIfAbsent(FormerNames.qualified(entry.owner(), former), first -> new ArrayList<>())
                            .add(name(entry)));
        }
        for (BeanState bean : beans) {
            bean.fields()
                    .forEach(field -> fields.put(section(field.storedNames().get(0)), field));
        }
        Map<String, String> successors = new HashMap<>();
        this.beanNames = new BeanNames(beans, successors);
        for (BeanState bean : beans) {
            for (StateField field : bean.fields()) {
                List<Entry> sections = sectionsFor(field);
                sections.forEach(section -> successors.putIfAbsent(section.owner(), bean.name()));
                planField(field, sections, written);
            }
            planStream(bean, written);
        }
        planLibrary(own, written);
        passOver();
    }

    private static Entry name(Entry entry) {
        return new Entry(entry.type(), entry.owner(), entry.field());
    }

    private static Entry section(String field) {
        String bean = FormerNames.beanOf(field);
        return new Entry(SectionType.FIELD, bean, field.substring(bean.length() + 1));
    }

    /** The sections that the field may take, best first. The last are those of no field here that were formerly called like it. */
    private List<Entry> sectionsFor(StateField field) {
        List<String> names = field.storedNames();
        Stream<Entry> later =
                byFormerName.getOrDefault(names.get(0), List.of()).stream().filter(name -> !fields.containsKey(name));
        return Stream.concat(names.stream().map(ImagePlan::section), later).toList();
    }

    private void planField(StateField field, List<Entry> sections, Map<Entry, Integer> written) throws IOException {
        for (Entry section : sections) {
            Integer at = written.get(section);
            if (at == null) {
                continue;
            }
            String name = section.owner() + "." + section.field();
            StateField rival = destinations.get(at).field;
            if (rival != null) {
                throw new IOException("The stored field '" + name + "' could belong to '" + rival.qualifiedName()
                        + "' or to '" + field.qualifiedName()
                        + "'. Remove one of these fields, or deploy the version that wrote it");
            }
            if (!section.equals(sections.get(0))) {
                log.info(
                        "The field '{}' of bean '{}' gets what the snapshot has of '{}', as it was formerly called"
                                + " or is called by a later build",
                        field.name(),
                        field.bean(),
                        section.owner().equals(sections.get(0).owner()) ? section.field() : name);
            }
            String schema = entries.get(at).schema();
            if (!schema.equals(field.schema())) {
                log.info(
                        "The field '{}' of bean '{}' was written as {} and is read as {}{}",
                        field.name(),
                        field.bean(),
                        StateSchema.brief(schema),
                        StateSchema.brief(field.schema()),
                        log.isInfoEnabled() ? listChanges(at, field) : "");
            }
            destinations.set(at, new Destination(null, field, null));
            return;
        }
        log.info(
                "The snapshot holds no '{}' of bean '{}'; it gets the value it had when the application started",
                field.name(),
                field.bean());
        lacking.put(sections.get(0), new Destination(null, field, null));
    }

    private Function<String, SchemaType> parser() {
        return SchemaType.parser(Entry.classesIn(entries));
    }

    /** The places in a section whose types differ from those of its field. */
    List<SchemaType.Change> changes(int section, StateField field) {
        return writtenType(section).changesTo(field.model());
    }

    SchemaType writtenType(int section) {
        return writtenTypes.obtain().apply(entries.get(section).schema().replaceFirst("^stored ", ""));
    }

    /** A line for each field of a class within the section that has another type now. */
    String listChanges(int section, StateField field) {
        return changes(section, field).stream()
                .filter(change -> !change.place().isEmpty())
                .limit(MAX_CHANGES_SHOWN)
                .map(change -> "\n- " + change)
                .collect(Collectors.joining());
    }

    private void planStream(BeanState bean, Map<Entry, Integer> written) {
        if (bean.streamed() == null) {
            return;
        }
        Entry section = new Entry(SectionType.STREAM, bean.storedName(), "");
        Destination destination = new Destination(bean, null, null);
        Integer at = written.get(section);
        if (at != null) {
            destinations.set(at, destination);
        } else {
            log.info(
                    "The snapshot holds nothing that bean '{}' wrote itself; it gets the state it had when the"
                            + " application started",
                    bean.name());
            lacking.put(section, destination);
        }
    }

    private void planLibrary(List<LibraryState> own, Map<Entry, Integer> written) throws IOException {
        for (LibraryState part : own) {
            Integer at = written.get(new Entry(SectionType.LIBRARY, part.name(), ""));
            if (at == null) {
                throw new IOException("The state is malformed: it has no '" + part.name() + "' of the library");
            }
            destinations.set(at, new Destination(null, null, part));
        }
    }

    private void passOver() throws IOException {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            switch (destinations.get(i) == PASSED_OVER ? entry.type() : SectionType.GRAPH) {
                case GRAPH -> {}
                case FIELD -> {
                    log.warn(
                            "The snapshot holds state of bean '{}' for which it has no field any more: '{}', a {}",
                            entry.owner(),
                            entry.field(),
                            StateSchema.brief(entry.schema()));
                    boolean initial = entry.formerly().contains(Entry.INITIAL);
                    // A field that the image lacks may be this one under a new name, with another initial value.
                    if (!initial || !isComplete()) {
                        beanNames.addUnclaimed(entry.owner());
                    }
                    if (!initial) {
                        unclaimed.add(
                                new UnclaimedData(UnclaimedData.Kind.BEAN_FIELD, entry.owner() + "." + entry.field()));
                    }
                }
                case STREAM -> {
                    log.warn(
                            "The snapshot holds state that bean '{}' wrote itself and does not read any more",
                            entry.owner());
                    beanNames.addUnclaimed(entry.owner());
                    unclaimed.add(new UnclaimedData(UnclaimedData.Kind.STREAM, entry.owner()));
                }
                case LIBRARY ->
                    throw new IOException("The snapshot holds '" + entry.owner()
                            + "' of the library, which this version does not know; deploy here a version of raftify that"
                            + " does");
            }
        }
    }

    /** For an image of what all beans began with: it gives what the other one lacks, and no more. */
    ImagePlan rest(List<Entry> initial) {
        return new ImagePlan(this, initial);
    }

    private ImagePlan(ImagePlan former, List<Entry> initial) {
        entries = initial;
        log = former.log;
        of = former.fields;
        beanNames = former.beanNames;
        initial.forEach(entry -> destinations.add(former.lacking.getOrDefault(name(entry), PASSED_OVER)));
    }

    /** Whether the image has something for every field and bean. */
    boolean isComplete() {
        return lacking.isEmpty();
    }

    /** The fields for which it has nothing, by {@code bean.field}. */
    Set<String> lacking() {
        return lacking.keySet().stream()
                .filter(entry -> entry.type() == SectionType.FIELD)
                .map(entry -> beanNames.current(entry.owner()) + "." + entry.field())
                .collect(Collectors.toSet());
    }

    BeanNames beanNames() {
        return beanNames;
    }

    /** The sections that hold data and have no destination. */
    List<UnclaimedData> unclaimed() {
        return unclaimed;
    }

    /** Whether a field of this name, within some value, was written as a type that can be null. */
    boolean wasNullable(String field) {
        return schemas().anyMatch(schema -> schema.contains(field + ": java."));
    }

    boolean hadField(String field) {
        return schemas()
                .anyMatch(schema -> schema.contains("{" + field + ": ") || schema.contains(", " + field + ": "));
    }

    private Stream<String> schemas() {
        return Stream.concat(
                entries.stream().map(Entry::schema), Entry.classesIn(entries).lines());
    }

    /** Whether the writer would replace this empty value with a default. A class that it did not have may have been renamed. */
    boolean isReplaced(String value) {
        int dot = value.indexOf('.');
        Pattern name = Pattern.compile("(^|[ <.$])" + Pattern.quote(value.substring(0, dot)) + "[<{]");
        boolean known = schemas().anyMatch(schema -> name.matcher(schema).find());
        return entries.stream()
                .flatMap(entry -> entry.formerly().stream())
                .filter(marker -> marker.startsWith(Entry.REPLACED))
                .anyMatch(marker -> marker.endsWith(known ? Entry.REPLACED + value : value.substring(dot)));
    }

    int size() {
        return entries.size();
    }

    Entry entry(int section) {
        return entries.get(section);
    }

    boolean hasGraph() {
        return entries.stream().anyMatch(entry -> entry.type() == SectionType.GRAPH);
    }

    boolean hasStreams() {
        return destinations.stream().anyMatch(destination -> destination.stream != null);
    }

    /** The field whose container the section may refer to; null if there is none. */
    @Nullable StateField start(int section) {
        return of != null ? of.get(name(entries.get(section))) : field(section);
    }

    /** Whether another image has filled the container that some field began with. */
    boolean hasContent(Object start) {
        return of != null && of.values().stream().anyMatch(field -> field.first() == start && !isWanted(field));
    }

    private boolean isWanted(StateField field) {
        return destinations.stream().anyMatch(destination -> destination.field == field);
    }

    /** The field that the section is for; null if there is none. */
    @Nullable StateField field(int section) {
        return destinations.get(section).field;
    }

    /** The bean that wrote the section itself; null if there is none. */
    @Nullable BeanState stream(int section) {
        return destinations.get(section).stream;
    }

    /** The part of the library that the section is for; null if there is none. */
    @Nullable LibraryState library(int section) {
        return destinations.get(section).library;
    }
}
