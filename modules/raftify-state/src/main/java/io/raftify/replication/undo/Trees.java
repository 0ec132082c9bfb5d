package io.raftify.replication.undo;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Fills a {@code TreeMap} or a {@code TreeSet} without its comparator. An empty tree takes the order of a sorted argument on trust. */
final class Trees {

    private Trees() {}

    /** @param content in the order of the tree */
    static void fill(Object tree, @Nullable Object[] content) {
        if (tree instanceof TreeSet) {
            fill((SortedSet<@Nullable Object>) Kinds.asCollection(tree), Arrays.asList(content));
            return;
        }
        List<Map.Entry<@Nullable Object, @Nullable Object>> entries = new ArrayList<>();
        for (int i = 0; i < content.length; i += 2) {
            entries.add(new AbstractMap.SimpleEntry<>(content[i], content[i + 1]));
        }
        fill((SortedMap<@Nullable Object, @Nullable Object>) Kinds.asMap(tree), entries);
    }

    private static void fill(SortedSet<@Nullable Object> set, List<@Nullable Object> elements) {
        set.clear();
        set.addAll(new TreeSet<@Nullable Object>(set.comparator()) {
            @Override
            public int size() {
                return elements.size();
            }

            @Override
            public Iterator<@Nullable Object> iterator() {
                return elements.iterator();
            }
        });
    }

    private static void fill(
            SortedMap<@Nullable Object, @Nullable Object> map,
            List<Map.Entry<@Nullable Object, @Nullable Object>> entries) {
        map.clear();
        map.putAll(new TreeMap<@Nullable Object, @Nullable Object>(map.comparator()) {
            @Override
            public int size() {
                return entries.size();
            }

            @Override
            public Set<Map.Entry<@Nullable Object, @Nullable Object>> entrySet() {
                return new AbstractSet<>() {
                    @Override
                    public int size() {
                        return entries.size();
                    }

                    @Override
                    public Iterator<Map.Entry<@Nullable Object, @Nullable Object>> iterator() {
                        return entries.iterator();
                    }
                };
            }
        });
    }
}
