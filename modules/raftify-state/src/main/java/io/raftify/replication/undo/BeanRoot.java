package io.raftify.replication.undo;

import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * The replicated fields of one bean, from which a command reaches the state.
 *
 * @since 0.1.0
 */
public final class BeanRoot {

    /** How a command's code can get to the value of a replicated field. */
    public enum Use {
        NONE,
        /** Only by reading the field. */
        FIELD,
        /** Also by a reference that was taken before the start. */
        ALIAS,
        /** By references to any of its parts, as an index outside the replicated fields has them. */
        PARTS
    }

    final Object bean;
    final Layout layout;

    /** For each followed field: its name for messages. */
    final String[] names;

    /** For each followed field: the container that it began with, unless every reference to that passes a facade. */
    final @Nullable Object[] unguarded;

    /** For each followed field: the number of the last command that has followed it. */
    final long[] followedBy;

    BeanRoot(Object bean, OwnCollections own) {
        this.bean = bean;
        this.layout = Layout.ofBean(OwnCollections.stateFieldsOf(bean));
        this.names = new String[layout.followed.length];
        this.unguarded = new Object[names.length];
        this.followedBy = new long[names.length];
        for (int i = 0; i < names.length; i++) {
            names[i] = OwnCollections.nameOf(layout.followed[i], bean);
            unguarded[i] = own.unguarded(Layout.read(layout.followed[i], bean));
        }
    }

    /** Whether the declared types of the fields lead to this class. */
    boolean declares(Class<?> type) {
        List<ValueType> types = Stream.of(layout.followed)
                .map(field -> ValueType.of(ResolvableType.forField(field, bean.getClass())))
                .toList();
        return ValueType.reach(types, ValueType::partTypes).anyMatch(each -> each.raw() == type);
    }

    /** Decides once what a command saves. */
    public Part part(Function<Field, Use> uses) {
        return new Part(this, Stream.of(layout.followed).map(uses).toArray(Use[]::new));
    }

    /** What one command can reach of a bean. */
    public static final class Part {
        final BeanRoot root;
        final Use[] uses;

        private Part(BeanRoot root, Use[] uses) {
            this.root = root;
            this.uses = uses;
        }
    }
}
