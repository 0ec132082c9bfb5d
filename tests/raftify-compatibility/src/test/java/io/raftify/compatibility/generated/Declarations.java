package io.raftify.compatibility.generated;

import java.util.ArrayList;
import java.util.List;

/** The classes that one case declares. */
final class Declarations {

    private final List<String> sources = new ArrayList<>();
    private final List<String> converters = new ArrayList<>();
    private int names;

    String newName() {
        return "T" + ++names;
    }

    /** Adds source in which {@code $T} stands for the name. A class {@code $TConverter} is registered as a converter. */
    void add(String name, String template) {
        sources.add(template.replace("$T", name));
        if (template.contains("class $TConverter")) {
            converters.add(name + "Converter");
        }
    }

    String source() {
        return String.join("\n", sources);
    }

    List<String> converters() {
        return converters;
    }
}
