package io.raftify.replication.state;

import io.raftify.annotation.Formerly;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** The declarations of renamed beans, and of renamed and moved fields. */
final class FormerNames {

    private FormerNames() {}

    /** The name under which a bean's state is stored. */
    static String storedName(String bean, Class<?> type) {
        Formerly renamed = type.getAnnotation(Formerly.class);
        return renamed != null ? renamed.value() : bean;
    }

    /** A former name of a field as {@code bean.field}. Without a bean, it refers to the field's own. */
    static String qualified(String bean, String former) {
        return former.contains(".") ? former : bean + "." + former;
    }

    /** The bean in {@code bean.field}. The name of a bean may contain dots, but that of a field cannot. */
    static String beanOf(String field) {
        return field.substring(0, field.lastIndexOf('.'));
    }

    /** @throws UnfitStateException if a name is malformed, or stored data could belong to two beans or fields */
    static void check(Collection<BeanState> beans) {
        checkBeans(beans);
        Map<String, StateField> named = new HashMap<>();
        for (BeanState bean : beans) {
            for (StateField field : bean.fields()) {
                named.put(bean.name() + "." + field.name(), field);
                named.put(bean.storedName() + "." + field.name(), field);
            }
        }
        for (BeanState bean : beans) {
            for (StateField field : bean.fields()) {
                field.formerly().forEach(former -> checkField(bean, field, former, named));
            }
        }
    }

    private static void checkBeans(Collection<BeanState> beans) {
        Map<String, BeanState> named = new HashMap<>();
        beans.forEach(bean -> named.put(bean.name(), bean));
        for (BeanState bean : beans) {
            String stored = bean.storedName();
            if (stored.isBlank()) {
                throw new UnfitStateException(
                        bean.name(), "Its class is marked @Formerly without a name.", "Give the bean's original name.");
            }
            BeanState other = stored.equals(bean.name()) ? null : named.put(stored, bean);
            if (other != null) {
                throw new UnfitStateException(
                        bean.name(),
                        "Its class is marked @Formerly(\"" + stored + "\"), which is or was the name of the bean '"
                                + other.name() + "' as well: the stored state could belong to either.",
                        "Keep the name for one bean. To take over single fields, declare @ReplicatedState(formerly = \""
                                + stored + ".field\") on each.");
            }
        }
    }

    private static void checkField(BeanState bean, StateField field, String former, Map<String, StateField> named) {
        String declaration = "The field '" + field.name() + "' says that it was formerly called '" + former + "'";
        if (former.startsWith(".") || former.endsWith(".")) {
            throw new UnfitStateException(
                    bean.name(),
                    declaration + ", which is not the name of a field.",
                    "Write 'field', or 'bean.field' for a field that was in another bean.");
        }
        StateField other = named.put(qualified(bean.storedName(), former), field);
        if (other != null) {
            throw new UnfitStateException(
                    bean.name(),
                    declaration + ", which is or was the name of the field '" + other.qualifiedName()
                            + "' as well: what a snapshot has of it could belong to either.",
                    "Remove the name from 'formerly', or remove the other field.");
        }
    }
}
