package io.raftify.benchmarks.rollback;

import static java.util.Objects.requireNonNull;

import io.raftify.annotation.ReplicatedState;
import io.raftify.convert.ValueConverter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Values that are stored through a converter. {@code META-INF/spring.factories} lists the converters. */
final class ConvertedShapes {

    private ConvertedShapes() {}

    /** Stands for the multimap of a library. */
    static final class Tags {
        final Map<Integer, Set<Integer>> byKey = new HashMap<>();

        void toggle(int key, int tag) {
            Set<Integer> tags = byKey.computeIfAbsent(key, absent -> new HashSet<>());
            if (!tags.add(tag)) {
                tags.remove(tag);
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Tags tags && byKey.equals(tags.byKey);
        }

        @Override
        public int hashCode() {
            return byKey.hashCode();
        }
    }

    static final class TagsConverter implements ValueConverter<Tags, Map<Integer, List<Integer>>> {

        @Override
        public Map<Integer, List<Integer>> toStored(Tags tags) {
            Map<Integer, List<Integer>> stored = new TreeMap<>();
            tags.byKey.forEach(
                    (key, values) -> stored.put(key, values.stream().sorted().toList()));
            return stored;
        }

        @Override
        public Tags fromStored(Map<Integer, List<Integer>> stored) {
            Tags tags = new Tags();
            stored.forEach((key, values) -> tags.byKey.put(key, new HashSet<>(values)));
            return tags;
        }
    }

    static class Multimap extends Shape {

        @ReplicatedState
        private Tags tags = new Tags();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                change(id, id);
            }
        }

        @Override
        protected void change(int id, int other) {
            tags.toggle(id / 10, id);
        }
    }

    static final class JsonNodeConverter implements ValueConverter<JsonNode, String> {

        @Override
        public String toStored(JsonNode node) {
            return node.toString();
        }

        @Override
        public JsonNode fromStored(String text) {
            return JsonMapper.shared().readTree(text);
        }
    }

    static class JsonNodes extends Shape {

        @ReplicatedState
        private final Map<Integer, JsonNode> documents = new HashMap<>();

        @Override
        protected void add(int from, int to) {
            for (int id = from; id < to; id++) {
                documents.put(id, JsonNodeFactory.instance.objectNode().put("owner", id));
            }
        }

        @Override
        protected void change(int id, int other) {
            ((ObjectNode) requireNonNull(documents.get(id))).put("owner", other);
        }
    }
}
