package io.raftify.replication.admission;

import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.RetiredCommand;
import io.raftify.replication.atomic.CommandAnalysis;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.codec.Upcasters;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.ReplicatedBean;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * What this build of the application can apply.
 *
 * @param names what entries and snapshots may need of a build, in words; with each command in the version that it is proposed
 *     in, how its arguments are written
 * @param retired the commands that it lacks on purpose
 */
public record ApplicationBuild(
        SortedMap<String, String> names, Upcasters upcasters, Set<String> retired, KeyOrderCheck keyOrders) {

    /** @throws ReplicatedBeanException if an upcaster or a retired command contradicts the commands there are */
    public static ApplicationBuild of(
            ListableBeanFactory beanFactory,
            Collection<ReplicatedMethod> methods,
            Collection<ReplicatedBean> beans,
            Codecs codecs,
            CborFormat format,
            CommandAnalysis analysis) {
        Map<String, ReplicatedMethod> commands = new TreeMap<>();
        methods.forEach(method -> commands.put(method.command(), method));
        Upcasters upcasters = Upcasters.of(beanFactory.getBeansOfType(CommandUpcaster.class), commands, format);
        upcasters.warnOfGaps(commands.values());
        methods.forEach(upcasters::prepare);
        methods.forEach(codecs::prepare);
        Set<String> retired = new TreeSet<>();
        beanFactory.getBeansOfType(RetiredCommand.class).forEach((name, declared) -> {
            ReplicatedMethod still = commands.get(declared.command());
            if (still != null) {
                throw new CheckedBean(name, RetiredCommand.class)
                        .refused(
                                null,
                                "It retires the command '" + declared.command() + "', which is still there: " + still
                                        + ".",
                                "Remove this bean, or the method.");
            }
            retired.add(declared.command());
        });
        return new ApplicationBuild(
                names(commands.values(), upcasters, codecs, beans), upcasters, retired, new KeyOrderCheck(analysis));
    }

    private static SortedMap<String, String> names(
            Collection<ReplicatedMethod> commands,
            Upcasters upcasters,
            Codecs codecs,
            Collection<ReplicatedBean> beans) {
        SortedMap<String, String> names = new TreeMap<>();
        for (ReplicatedMethod command : commands) {
            for (int former = upcasters.oldest(command); former < command.version(); former++) {
                names.put(name(command.command(), former, CborCommandCodec.ID), "");
            }
            codecs.ids()
                    .forEach(codec -> names.put(
                            name(command.command(), command.version(), codec),
                            WrittenForms.ofArguments(command.argumentTypes(), codec)));
        }
        beans.forEach(bean -> bean.state()
                .schemas()
                .forEach((field, schema) -> names.put("state '" + bean.name() + "." + field + "', a " + schema, "")));
        return names;
    }

    /** A command as an entry of the log needs it. */
    public static String name(String command, int version, String codec) {
        return "command '" + command + "' version " + version
                + (codec.equals(CborCommandCodec.ID) ? "" : ", written by the codec '" + codec + "'");
    }

    /** Whether it lacks the command on purpose. */
    public boolean isRetired(String command) {
        return retired.contains(command);
    }
}
