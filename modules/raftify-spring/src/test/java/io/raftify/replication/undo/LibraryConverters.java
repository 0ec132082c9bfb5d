package io.raftify.replication.undo;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedHashMultiset;
import io.raftify.convert.ValueConverter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The converters that {@link WithConverters} registers. */
@NullMarked
final class LibraryConverters {

    private LibraryConverters() {}

    static final class BitSets implements ValueConverter<BitSet, long[]> {
        @Override
        public long[] toStored(BitSet bits) {
            return bits.toLongArray();
        }

        @Override
        public BitSet fromStored(long[] words) {
            return BitSet.valueOf(words);
        }
    }

    @SuppressWarnings("JavaUtilDate")
    static final class Dates implements ValueConverter<Date, Long> {
        @Override
        public Long toStored(Date date) {
            return date.getTime();
        }

        @Override
        public Date fromStored(Long millis) {
            return new Date(millis);
        }
    }

    /** Has a converter whose stored form is a class, and which returns one object for each name. */
    static final class Method {
        private static final Map<String, Method> KNOWN = new ConcurrentHashMap<>();

        final String name;

        private Method(String name) {
            this.name = name;
        }

        static Method named(String name) {
            return KNOWN.computeIfAbsent(name, Method::new);
        }
    }

    static final class Name {
        String text = "";
    }

    static final class Methods implements ValueConverter<Method, Name> {
        @Override
        public Name toStored(Method method) {
            Name name = new Name();
            name.text = method.name;
            return name;
        }

        @Override
        public Method fromStored(Name name) {
            return Method.named(name.text);
        }
    }

    /** Rejects a negative count. */
    static final class Gauge {
        int count;
    }

    static final class Gauges implements ValueConverter<Gauge, Integer> {
        @Override
        public Integer toStored(Gauge gauge) {
            if (gauge.count < 0) {
                throw new IllegalArgumentException("negative");
            }
            return gauge.count;
        }

        @Override
        public Gauge fromStored(Integer count) {
            Gauge gauge = new Gauge();
            gauge.count = count;
            return gauge;
        }
    }

    static final class JsonNodes implements ValueConverter<JsonNode, String> {
        static final AtomicInteger CONVERSIONS = new AtomicInteger();

        @Override
        public String toStored(JsonNode node) {
            CONVERSIONS.incrementAndGet();
            return node.toString();
        }

        @Override
        public JsonNode fromStored(String text) {
            return JsonMapper.shared().readTree(text);
        }
    }

    static final class ListMultimaps<K, V> implements ValueConverter<ArrayListMultimap<K, V>, Map<K, List<V>>> {
        @Override
        public Map<K, List<V>> toStored(ArrayListMultimap<K, V> multimap) {
            Map<K, List<V>> stored = new HashMap<>();
            multimap.asMap().forEach((key, values) -> stored.put(key, new ArrayList<>(values)));
            return stored;
        }

        @Override
        public ArrayListMultimap<K, V> fromStored(Map<K, List<V>> stored) {
            ArrayListMultimap<K, V> multimap = ArrayListMultimap.create();
            stored.forEach(multimap::putAll);
            return multimap;
        }
    }

    static final class SetMultimaps<K, V> implements ValueConverter<HashMultimap<K, V>, Map<K, Set<V>>> {
        @Override
        public Map<K, Set<V>> toStored(HashMultimap<K, V> multimap) {
            Map<K, Set<V>> stored = new HashMap<>();
            multimap.asMap().forEach((key, values) -> stored.put(key, new HashSet<>(values)));
            return stored;
        }

        @Override
        public HashMultimap<K, V> fromStored(Map<K, Set<V>> stored) {
            HashMultimap<K, V> multimap = HashMultimap.create();
            stored.forEach(multimap::putAll);
            return multimap;
        }
    }

    static final class Multisets<E> implements ValueConverter<LinkedHashMultiset<E>, List<E>> {
        @Override
        public List<E> toStored(LinkedHashMultiset<E> multiset) {
            return new ArrayList<>(multiset);
        }

        @Override
        public LinkedHashMultiset<E> fromStored(List<E> stored) {
            return LinkedHashMultiset.create(stored);
        }
    }
}
