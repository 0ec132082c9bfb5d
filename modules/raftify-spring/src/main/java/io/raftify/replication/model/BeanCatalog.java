package io.raftify.replication.model;

import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.InvocationTargetException;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replicated beans of the application and their commands. Filled once, before the member starts. Thread-safe. */
public final class BeanCatalog {

    private volatile @Nullable Contents contents;

    /** Makes the beans available; the contents must not change afterwards. */
    public void publish(Contents found) {
        contents = found;
    }

    public boolean isReady() {
        return contents != null;
    }

    /** The commands by name; empty until the catalog is ready. */
    public List<ReplicatedMethod> commands() {
        Contents known = contents;
        return known == null ? List.of() : known.commands();
    }

    public Collection<ReplicatedBean> beans() {
        return filled().beans();
    }

    public boolean hasBean(String name) {
        return filled().beans.containsKey(name);
    }

    /** The bean whose own object, behind its proxies, this is; null if it is not a replicated bean. */
    public @Nullable ReplicatedBean beanOf(Object target) {
        return filled().byTarget.get(target);
    }

    /** The command of that name; null if this application has none. */
    public @Nullable Target command(String name) {
        return filled().commands.get(name);
    }

    /** See {@link ReplicatedBean#isAlwaysAtomic}. */
    public boolean isAlwaysAtomic(ReplicatedMethod command) {
        return Objects.requireNonNull(filled().beans.get(command.beanName())).isAlwaysAtomic(command);
    }

    private Contents filled() {
        return Objects.requireNonNull(contents, "The replicated beans are not known yet");
    }

    /** A command's method and the object it acts on. */
    public record Target(ReplicatedMethod method, ResultForm form, Object object) {

        /**
         * Runs the method, and takes its value out of a promise.
         *
         * @throws InvocationTargetException with the exception that the method threw or promised
         */
        public @Nullable Object invoke(@Nullable Object[] arguments) throws InvocationTargetException {
            if (form.suspending() != null) {
                try {
                    return form.callSuspending(object, arguments);
                } catch (Throwable thrown) {
                    throw new InvocationTargetException(thrown);
                }
            }
            Object returned;
            try {
                returned = method.method().invoke(object, arguments);
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException("made accessible when the bean was checked", impossible);
            }
            try {
                return form.settle(returned);
            } catch (Throwable promised) {
                throw new InvocationTargetException(promised);
            }
        }
    }

    /** Collects the beans during startup. */
    public static final class Contents {

        private final Map<String, ReplicatedBean> beans = new TreeMap<>();
        private final Map<String, Target> commands = new TreeMap<>();
        private final IdentityHashMap<Object, ReplicatedBean> byTarget = new IdentityHashMap<>();

        /** Adds a bean, or throws {@link ReplicatedBeanException} if the name of one of its commands is taken. */
        public void add(ReplicatedBean bean) {
            beans.put(bean.name(), bean);
            byTarget.put(bean.target(), bean);
            bean.commands().values().forEach(method -> {
                ResultForm form = ResultForm.of(method.method(), bean.type());
                Target earlier = commands.putIfAbsent(method.command(), new Target(method, form, bean.target()));
                if (earlier != null) {
                    throw sameName(bean, method, earlier.method());
                }
            });
        }

        public Collection<ReplicatedBean> beans() {
            return beans.values();
        }

        public List<ReplicatedMethod> commands() {
            return commands.values().stream().map(Target::method).toList();
        }

        private static ReplicatedBeanException sameName(
                ReplicatedBean bean, ReplicatedMethod method, ReplicatedMethod earlier) {
            String signature = Declarations.describe(method.method());
            boolean sameClass = earlier.beanClass().equals(bean.type());
            return new ReplicatedBeanException(
                    bean.name(),
                    bean.type(),
                    method.method(),
                    sameClass
                            ? "The bean '" + earlier.beanName() + "' is of the same class, so the log could not tell"
                                    + " the commands of the two apart."
                            : "The command name '" + method.command() + "' is also the one of "
                                    + earlier.beanClass().getName() + "."
                                    + Declarations.describe(earlier.method()) + " (bean '"
                                    + earlier.beanName() + "').",
                    (sameClass
                                    ? "Make one of them of a class of its own that extends "
                                            + bean.type().getSimpleName() + " and overrides " + signature
                                            + " and every other command with @ReplicatedCommand and another name."
                                    : "Give one of the two another name. If one is already deployed, keep its name, because the log stores it.")
                            + (earlier.method().equals(method.method())
                                    ? " In a class that several beans share, name the command \"{bean}."
                                            + method.method().getName() + "\": each bean then has its own."
                                    : ""));
        }
    }
}
