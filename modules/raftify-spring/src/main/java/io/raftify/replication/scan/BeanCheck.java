package io.raftify.replication.scan;

import io.raftify.annotation.CommandContext;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StreamedState;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.model.RollbackPolicy;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.BeanState;
import io.raftify.replication.state.UnfitStateException;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.support.Proxies;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.StringValueResolver;

/** Holds one bean against everything a replicated bean must be, and refuses it in words that name the remedy. */
final class BeanCheck {

    private final CheckedBean bean;
    private final BeanScan scan;
    private final ApplicationState state;
    private final SignatureCheck signatures;
    private final Supplier<Path> scratchDirectory;
    private final StringValueResolver placeholders;

    /** @param placeholders resolves what annotations leave to the environment */
    BeanCheck(
            CheckedBean bean,
            BeanScan scan,
            Codecs codecs,
            ApplicationState state,
            Supplier<Path> scratchDirectory,
            StringValueResolver placeholders,
            RollbackPolicy rollback) {
        this.bean = bean;
        this.scan = scan;
        this.state = state;
        this.scratchDirectory = scratchDirectory;
        this.placeholders = placeholders;
        this.signatures = new SignatureCheck(bean, codecs, placeholders, rollback);
    }

    /** What can be said before the bean exists. */
    void checkDefinition(String definition, ConfigurableListableBeanFactory beanFactory) {
        if (!beanFactory.isSingleton(definition)) {
            throw bean.refused(
                    null,
                    "The bean is not a singleton, but replicated state needs exactly one object on each member.",
                    "Remove the scope from the bean, or the annotations from its class.");
        }
        if (Modifier.isFinal(bean.type().getModifiers())) {
            throw bean.refused(
                    firstMarked(),
                    "The class is final, so its calls cannot be intercepted and would not be replicated.",
                    bean.type().isRecord()
                            ? "Make it a class instead of a record."
                            : KotlinCheck.fixForFinal(bean.type(), "Remove 'final' from the class."));
        }
        Method local = LifecycleCheck.calledByTheContainer(scan.methods(), definition, bean.type(), beanFactory);
        if (local != null) {
            throw bean.refused(
                    local,
                    "The container itself calls the method, as an init or destroy method. That call skips the bean's proxy, so it would not be replicated.",
                    "Make another method the init or destroy method. Call the command when the application is ready, for"
                            + " example from an ApplicationRunner.");
        }
        if (scan.commands().isEmpty() && !scan.state().isEmpty()) {
            throw bean.refused(
                    null,
                    "The field '" + scan.state().get(0).getName()
                            + "' is marked @ReplicatedState, but the bean has no @ReplicatedCommand that could change"
                            + " it.",
                    "Mark the methods that change it @ReplicatedCommand, even if only the commands of other beans call them.");
        }
        boolean streamed = StreamedState.class.isAssignableFrom(bean.type());
        if (!scan.commands().isEmpty() && scan.state().isEmpty() && !streamed && !canDelegate()) {
            throw bean.refused(
                    firstMarked(),
                    "The bean has commands but no field marked @ReplicatedState, so a restart would lose what they change.",
                    "Mark the fields that the commands change @ReplicatedState, or let the class write its state itself as a StreamedState. A bean without state may call the commands of other beans.");
        }
        if (scan.commands().isEmpty() && streamed) {
            throw bean.refused(
                    null,
                    "The class is a StreamedState, but the bean has no @ReplicatedCommand that could change its state.",
                    "Mark the methods that change it @ReplicatedCommand, or do not implement StreamedState.");
        }
    }

    /** Whether commands can have an effect without state of their own: through another bean, a timer or an event. */
    private boolean canDelegate() {
        return Declarations.levels(bean.type()).stream()
                        .flatMap(level -> Stream.of(Declarations.fields(level)))
                        .anyMatch(field -> !Modifier.isStatic(field.getModifiers())
                                && !BeanUtils.isSimpleProperty(field.getType()))
                || scan.commands().keySet().stream()
                        .anyMatch(method -> List.of(method.getParameterTypes()).contains(CommandContext.class));
    }

    /** What can be said of the bean itself. */
    ReplicatedBean check(Object proxy, BeanAtomicity atomicity) {
        new ProxyCheck(bean, scan.methods()).check(proxy);
        KotlinCheck.checkSuspendFunctions(bean, scan.commands().keySet(), scan.methods());
        Object target = Proxies.target(proxy);
        Map<Method, ReplicatedMethod> commands = new LinkedHashMap<>();
        Refusals refusals = new Refusals();
        scan.commands()
                .forEach((method, command) ->
                        refusals.attempt(() -> commands.put(method, signatures.command(command, method))));
        Map<Method, Freshness> queries = new LinkedHashMap<>();
        scan.queries()
                .forEach((method, query) -> refusals.attempt(() -> {
                    signatures.query(method);
                    queries.put(method, Freshness.of(bean, method, query, placeholders));
                }));
        BeanState checked = state(target, refusals);
        refusals.throwIfAny();
        commands.keySet().forEach(method -> method.setAccessible(true));
        return new ReplicatedBean(
                bean.name(),
                bean.type(),
                target,
                commands,
                atomicity.fromLevel5(),
                queries,
                Objects.requireNonNull(checked));
    }

    private @Nullable BeanState state(Object target, Refusals refusals) {
        try {
            return state.check(
                    bean.name(),
                    bean.type(),
                    target,
                    scan.state(),
                    target instanceof StreamedState streamed ? new StreamedBean(streamed, scratchDirectory) : null);
        } catch (UnfitStateException unfit) {
            Stream.concat(Stream.of(unfit), Stream.of(unfit.getSuppressed()).map(UnfitStateException.class::cast))
                    .forEach(each -> refusals.add(bean.refused(null, each.problem(), each.remedy())));
            return null;
        }
    }

    private @Nullable Method firstMarked() {
        return scan.methods().stream().findFirst().orElse(null);
    }
}
