package io.raftify.replication.encoding.exact;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.dataformat.cbor.CBORGenerator;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Keeps the identity of {@link Constants}. A constant is serialized like any object, behind a CBOR tag for its name.
 *
 * @since 0.1.0
 */
public final class ConstantTags {

    private static final Logger log = LoggerFactory.getLogger(ConstantTags.class);
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private ConstantTags() {}

    /** Makes a writer of trees tag the constants that no copy would equal. */
    public static ObjectWriter tagging(ObjectWriter writer) {
        return writer.withAttribute(ConstantTags.class, true);
    }

    /** Writes the tag of the object that follows, unless it is 0. */
    public static void write(int tag, JsonGenerator out) {
        if (tag != 0) {
            ((CBORGenerator) ((JsonGeneratorDelegate) out).delegate()).writeTag(tag);
        }
    }

    /** The tag of the parser's last token; negative if it has none. */
    public static int at(JsonParser in) {
        return in instanceof CBORParser cbor ? cbor.getCurrentTag() : -1;
    }

    /** Whether an object has the fields of a constant that only its identity would make it equal to. */
    public static boolean isUnequalCopy(Object read) {
        Collection<Object> constants = Constants.of(read.getClass()).all();
        return !constants.isEmpty()
                && !ClassModel.of(read.getClass()).hasEquals()
                && constants.stream().anyMatch(each -> Differences.between(each, read) == null);
    }

    /** The classes of the objects in a deserialized tree that are {@linkplain #isUnequalCopy unequal copies}. */
    static Set<Class<?>> unequalCopiesIn(Object tree) {
        Set<Class<?>> found = new HashSet<>();
        List<@Nullable Object> parts = new ArrayList<>(List.of(tree));
        for (int i = 0; i < parts.size(); i++) {
            Object part = parts.get(i);
            if (part != null && !Differences.isScalar(part) && Constants.tagOf(part) == 0) {
                if (isUnequalCopy(part)) {
                    found.add(part.getClass());
                }
                Losses.addParts(part, parts);
            }
        }
        return found;
    }

    /** The constant that a deserialized object stands for, or else the object. */
    public static Object resolve(int tag, Object read) {
        if (!Constants.isTag(tag)) {
            return read;
        }
        Constants constants = Constants.of(read.getClass());
        Object named = constants.withTag(tag);
        if (named != null && (Differences.between(named, read) == null || constants.areEnumLike())) {
            return named;
        }
        List<Object> renamed = constants.all().stream()
                .filter(each -> Differences.between(each, read) == null)
                .toList();
        if (renamed.size() == 1) {
            return renamed.get(0);
        }
        if (!ClassModel.of(read.getClass()).hasEquals()
                && REPORTED.add(read.getClass().getName())) {
            log.warn(
                    "A stored {} was a constant that has since been edited or removed. It keeps its stored fields, and equals no constant. Restore the constant, or give the class an equals method.",
                    read.getClass().getName());
        }
        return read;
    }
}
