package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.graph.Shape.Kind;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;

/** Where each object and root stands in what {@link GraphWriter} wrote, and which objects are shared. It holds no content. */
final class GraphIndex {

    private static final int MAX_SHAPES = 1 << 20;
    private static final int CHUNK = 1 << 14;
    private static final long UNFILLED = -1;

    /** A shape as it was written. */
    record Form(Kind kind, List<String> names, List<Integer> parts) {}

    /** An object whose places are next in its parser. */
    record Content(Form form, int places, boolean isEmptyConstant) {}

    /** @param offset of its place */
    record Root(Form form, long offset) {}

    private final List<Form> forms = new ArrayList<>();
    private final List<Root> roots = new ArrayList<>();
    private final List<long[]> offsets = new ArrayList<>();
    private final BitSet referenced = new BitSet();
    private final BitSet shared = new BitSet();
    private final BitSet unfilled = new BitSet();
    private int objects;

    /** Reads every value once. If the graph is malformed, it keeps the roots before the fault. */
    GraphIndex(LongFunction<InputStream> graph) {
        try (JsonParser in = PlainValues.parser(graph.apply(0))) {
            for (Form root : readForms(in)) {
                readRoot(in, root);
            }
        } catch (JacksonIOException disk) {
            throw disk;
        } catch (RuntimeException malformed) {
            // The caller finds that roots are missing.
        }
    }

    private List<Form> readForms(JsonParser in) {
        int count = number(in, MAX_SHAPES);
        for (int i = 0; i < count; i++) {
            int written = number(in);
            Kind kind = Stream.of(Kind.values())
                    .filter(each -> each.number() == written)
                    .findFirst()
                    .orElseThrow();
            List<String> names = new ArrayList<>();
            List<Integer> parts = new ArrayList<>();
            for (int left = number(in, MAX_SHAPES); left > 0; left--) {
                require(in.nextToken() == JsonToken.VALUE_STRING);
                names.add(in.getString());
                parts.add(number(in, count));
            }
            forms.add(new Form(kind, names, parts));
        }
        List<Form> ofRoots = new ArrayList<>();
        for (int left = number(in, MAX_SHAPES); left > 0; left--) {
            ofRoots.add(forms.get(number(in, count)));
        }
        return ofRoots;
    }

    private void readRoot(JsonParser in, Form form) {
        for (int first = number(in); first != GraphWriter.ROOT; first = number(in)) {
            if (first == GraphWriter.SHELL) {
                in.nextToken();
                head(in);
                unfilled.set(objects);
                locate(objects++, UNFILLED);
            } else if (first == GraphWriter.FILL) {
                int object = number(in, objects);
                require(unfilled.get(object));
                unfilled.clear(object);
                in.nextToken();
                readObject(in, object);
            } else {
                readObject(in, objects++);
            }
        }
        in.nextToken();
        Root root = new Root(form, in.currentTokenLocation().getByteOffset());
        readPlace(in, form);
        require(unfilled.isEmpty());
        roots.add(root);
    }

    private void readObject(JsonParser in, int object) {
        locate(object, in.currentTokenLocation().getByteOffset());
        Content content = head(in);
        for (int place = 0; place < content.places(); place++) {
            in.nextToken();
            readPlace(in, formAt(content.form(), place));
        }
    }

    private void readPlace(JsonParser in, Form form) {
        if (form.kind() == Kind.VALUE) {
            PlainValues.read(in, SchemaType.UNKNOWN);
        } else if (in.currentToken() != JsonToken.VALUE_NULL && form.kind() == Kind.SEALED) {
            Form subtype = forms.get(form.parts().get(current(in)));
            require(subtype.kind() != Kind.SEALED);
            in.nextToken();
            readPlace(in, subtype);
        } else if (in.currentToken() != JsonToken.VALUE_NULL) {
            int object = current(in);
            require(object >= 0 && object < objects);
            (referenced.get(object) ? shared : referenced).set(object);
        }
    }

    private void locate(int object, long offset) {
        if (object / CHUNK == offsets.size()) {
            offsets.add(new long[CHUNK]);
        }
        offsets.get(object / CHUNK)[object % CHUNK] = offset;
    }

    /** Reads from an object's shape number, which is the current token, up to its places. An array of values has one. */
    Content head(JsonParser in) {
        Form form = forms.get(current(in));
        Kind kind = form.kind();
        require(kind != Kind.VALUE && kind != Kind.SEALED);
        if (kind == Kind.VALUES || kind == Kind.OBJECT) {
            return new Content(form, kind == Kind.VALUES ? 1 : form.parts().size(), false);
        }
        ContainerKind container = null;
        if (kind.mayStay()) {
            container = FactoryKind.containerNumbered(number(in));
            number(in);
        }
        int places = number(in, Integer.MAX_VALUE);
        require(form.parts().size() == (kind == Kind.MAP ? 2 : 1)
                && places % form.parts().size() == 0);
        boolean constant = kind == Kind.OPTIONAL
                || container == ContainerKind.UNCHANGEABLE_LIST
                || container == ContainerKind.UNCHANGEABLE_SET
                || container == ContainerKind.UNCHANGEABLE_MAP
                || container == ContainerKind.NULL_REJECTING_SET
                || container == ContainerKind.NULL_REJECTING_MAP;
        return new Content(form, places, constant && places == 0);
    }

    Form formAt(Form owner, int place) {
        return owner.kind() == Kind.VALUES
                ? new Form(Kind.VALUE, List.of(), List.of())
                : forms.get(owner.parts().get(place % owner.parts().size()));
    }

    List<Root> roots() {
        return roots;
    }

    long offsetOf(int object) {
        return offsets.get(object / CHUNK)[object % CHUNK];
    }

    boolean isShared(int object) {
        return shared.get(object);
    }

    private static int number(JsonParser in, int bound) {
        int number = number(in);
        require(number >= 0 && number < bound);
        return number;
    }

    private static int number(JsonParser in) {
        in.nextToken();
        return current(in);
    }

    private static int current(JsonParser in) {
        require(in.currentToken() == JsonToken.VALUE_NUMBER_INT);
        return in.getIntValue();
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new UnfitValueException("the graph is malformed");
        }
    }
}
