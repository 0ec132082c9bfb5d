package io.raftify.autoconfigure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Reads {@code raftify.cluster.peers} as a map, a list or one string. As elsewhere in Spring Boot, maps are merged across property
 * sources, and a list hides the sources below it.
 */
final class PeersProperty {

    static final String NAME = "raftify.cluster.peers";

    private static final Logger log = LoggerFactory.getLogger(PeersProperty.class);

    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of(NAME);
    private static final Pattern INDEXED = Pattern.compile("(\\d{1,9})(?:\\.(.+))?");
    private static final Pattern NAMED = Pattern.compile("([\\w.-]+)(?:[=@]|:(?=[^/].*:))(.*)");
    private static final Pattern HOST_NAME = Pattern.compile("(?!localhost:)([A-Za-z][\\w-]*)[\\w.-]*:\\d+");

    private final PropertyValues values;
    private final String nodeId;

    PeersProperty(PropertyValues values) {
        this.values = values;
        this.nodeId = values.get("raftify.node-id");
    }

    /** Returns the addresses by node id. */
    Map<String, String> read() {
        Map<String, String> peers;
        try {
            peers = merge(true);
        } catch (ConfigurationException malformed) {
            // A map that names this member is a complete configuration, whatever stands beside it.
            peers = merge(false);
            if (!isPlainAddress(peers.get(nodeId))) {
                throw malformed;
            }
            log.warn("{} Only the entries of the form '{}.<node id>' are used.", malformed.getMessage(), NAME);
        }
        Map<String, String> owners = new HashMap<>();
        peers.forEach((id, address) -> {
            String unresolved = PropertyValues.unresolved(NAME + "." + id, address);
            String other = owners.put(address, id);
            if (unresolved != null) {
                log.warn("{} That member is unreachable until it is.", unresolved);
            } else if (other != null) {
                log.warn(
                        "The members {} and {} have the same address {} in '{}'. Give each its own.",
                        other,
                        id,
                        address,
                        NAME);
            }
        });
        return peers;
    }

    private static boolean isPlainAddress(@Nullable String value) {
        return value != null && !NAMED.matcher(value).matches();
    }

    private Map<String, String> merge(boolean withLists) {
        Map<String, String> peers = new LinkedHashMap<>();
        // A higher source may override an address under another spelling of its key.
        Map<String, String> effective = entries(values.sources());
        for (ConfigurationPropertySource source : values.sources()) {
            Map<String, String> entries = entries(List.of(source));
            Map<String, String> listed = new LinkedHashMap<>();
            if (withLists && isList(entries)) {
                readList(entries, listed);
            } else {
                entries.forEach((id, address) -> peers.putIfAbsent(id, effective.getOrDefault(id, address)));
            }
            ConfigurationProperty whole = source.getConfigurationProperty(ROOT);
            if (withLists && whole != null) {
                readText(values.resolve(whole.getValue()), listed);
            }
            if (!listed.isEmpty()) {
                listed.forEach(peers::putIfAbsent);
                if (!nodeId.isEmpty() && !peers.containsKey(nodeId)) {
                    throw malformed("names " + peers.keySet() + ", but 'raftify.node-id' is '" + nodeId + "'");
                }
                break;
            }
        }
        return peers;
    }

    private Map<String, String> entries(Iterable<ConfigurationPropertySource> sources) {
        List<ConfigurationPropertySource> elements = new ArrayList<>();
        sources.forEach(source -> elements.add(source.filter(ROOT::isAncestorOf)));
        Map<String, String> entries = new LinkedHashMap<>();
        new Binder(elements)
                .bind(ROOT, Bindable.mapOf(String.class, String.class))
                .ifBound(bound ->
                        bound.forEach((key, value) -> entries.put(key, PropertyValues.unquote(values.resolve(value)))));
        return entries;
    }

    /** Plain addresses under numbers are a map if the node ids are numbers. */
    private boolean isList(Map<String, String> entries) {
        return entries.keySet().stream().allMatch(INDEXED.asMatchPredicate())
                && entries.keySet().stream().anyMatch(key -> key.matches("0(\\..+)?"))
                && !(nodeId.matches("\\d+") && isPlainAddress(entries.get("0")));
    }

    private static void readList(Map<String, String> entries, Map<String, String> peers) {
        Map<Integer, Map<String, String>> items = new TreeMap<>();
        entries.forEach((key, value) -> {
            String[] parts = key.split("\\.", 2);
            items.computeIfAbsent(Integer.valueOf(parts[0]), index -> new LinkedHashMap<>())
                    .put(parts.length == 1 ? "" : parts[1], value);
        });
        items.values().forEach(item -> readItem(item, peers));
    }

    private static void readItem(Map<String, String> item, Map<String, String> peers) {
        String text = item.remove("");
        if (text != null) {
            readText(text, peers);
        }
        String idKey = item.keySet().stream()
                .filter(key -> key.matches("(?i)(node[-_.]?)?id|name"))
                .findFirst()
                .orElse(null);
        if (idKey == null) {
            item.forEach((id, address) -> add(id, address, peers));
            return;
        }
        String id = Objects.requireNonNull(item.remove(idKey));
        if (item.keySet().equals(Set.of("host", "port"))) {
            add(id, item.get("host") + ":" + item.get("port"), peers);
        } else if (item.size() == 1) {
            add(id, item.values().iterator().next(), peers);
        } else {
            throw malformed("gives " + item.keySet() + " for " + id + ", instead of an address");
        }
    }

    private static void readText(String text, Map<String, String> peers) {
        String unresolved = PropertyValues.unresolved(NAME, text);
        if (unresolved != null) {
            throw ConfigurationException.unsetVariable(unresolved);
        }
        String plain = text.replaceAll("[\"']", "")
                .strip()
                .replaceFirst("(?s)^[\\[{](.*)[]}]$", "$1")
                .replaceAll("\\h*([=@:])\\h*", "$1");
        for (String item : plain.split("[,;\\h\\v]+", -1)) {
            Matcher named = NAMED.matcher(item);
            Matcher host = HOST_NAME.matcher(item);
            if (named.matches()) {
                add(named.group(1), named.group(2), peers);
            } else if (host.matches()) {
                add(host.group(1), item, peers);
            } else if (!item.isEmpty()) {
                throw malformed("has the entry '" + item + "', which lacks a node id or an address");
            }
        }
    }

    private static void add(String id, String address, Map<String, String> peers) {
        if (peers.put(id, address) != null) {
            throw malformed("names '" + id + "' twice");
        }
    }

    private static ConfigurationException malformed(String problem) {
        return new ConfigurationException(
                "The property '" + NAME + "' " + problem + ".",
                "List every member once, this one included, as in 'n1=host1:7400,n2=host2:7400,n3=host3:7400'.");
    }
}
