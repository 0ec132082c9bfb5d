package com.example.values;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A generated type with its values. The class of a case has the nested beans {@code Heap} and {@code Rows}, which use that type. */
public interface Case {

    /** The binary name of a case, without its number. */
    String CLASS_PREFIX = "com.example.generated.Case";

    int formatLevel();

    Map<String, Object> properties();

    int size();

    /** Creates a value anew, because a constructor that raftify runs may have changed the last one. */
    @Nullable Object value(int number);
}
