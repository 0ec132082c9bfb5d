package io.raftify.replication.scan;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.ApplicationAnalysis;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.StatedAtomic;
import io.raftify.replication.codec.CborCommandCodec;
import io.raftify.replication.codec.Codecs;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.model.CheckedBean;
import io.raftify.replication.model.RollbackPolicy;
import io.raftify.replication.scan.KeptChangesBeans.Accounts;
import io.raftify.replication.scan.KeptChangesBeans.Correct;
import io.raftify.replication.scan.KeptChangesBeans.Keeping;
import io.raftify.replication.scan.KeptChangesBeans.Postings;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.StandardEnvironment;

/** The analysis lists the commands and timers whose outcome the rollback by default may change. */
@NullMarked
class KeptChangesTests {

    /** The reasons, by the class and the name of the method. */
    private static final Map<String, String> listed = new TreeMap<>();

    @BeforeAll
    static void analyze() {
        ClassFiles files = new ClassFiles();
        Accounts accounts = new Accounts();
        List<Application.Bean> beans = Stream.of(accounts, new Postings(), new Keeping(accounts), new Correct(accounts))
                .map(bean -> describe(bean, files))
                .toList();
        context().run(context -> {
            Codecs codecs = new Codecs(new CborCommandCodec(new CborFormat()), List.of());
            ApplicationAnalysis analysis = new ApplicationAnalysis(files, StreamedState.class);
            analysis.follow(new ContextObjects(context.getBeanFactory(), beans, codecs));
            assertThat(analysis.unread()).isEmpty();
            analysis.keptChanges().forEach((method, reason) -> listed.put(nameOf(method), reason));
        });
    }

    @Test
    void exactlyTheCommandsThatMayKeepChangesAreListed() {
        assertThat(listed.keySet())
                .containsExactlyInAnyOrderElementsOf(Stream.of(Keeping.class.getDeclaredMethods())
                        .filter(method -> Modifier.isPublic(method.getModifiers()))
                        .map(KeptChangesTests::nameOf)
                        .toList());
    }

    @Test
    void theReasonNamesTheLines() {
        assertThat(listed.get("Keeping.transfer"))
                .matches(
                        "it can write at KeptChangesBeans.java:\\d+ and then fail on purpose at KeptChangesBeans.java:\\d+");
        assertThat(listed.get("Keeping.byHelper"))
                .matches("it can schedule its own task at KeptChangesBeans.java:\\d+");
    }

    @Test
    void theReasonNamesTheInnerCommand() {
        assertThat(listed.get("Keeping.declaredCatch")).contains("Accounts.open(String)", "despite the catch");
        assertThat(listed.get("Keeping.login")).contains("would undo the changes of Accounts.countLogin(String)");
    }

    private static Application.Bean describe(Object bean, ClassFiles files) {
        CheckedBean checked = new CheckedBean(bean.getClass().getSimpleName(), bean.getClass());
        BeanScan scan = BeanScan.of(checked);
        RollbackPolicy policy = new RollbackPolicy(new StandardEnvironment());
        BeanAtomicity atomicity = new BeanAtomicity(checked, scan, policy, new StatedAtomic(files));
        return ContextObjects.describe(bean.getClass(), bean, scan, atomicity, files);
    }

    private static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
