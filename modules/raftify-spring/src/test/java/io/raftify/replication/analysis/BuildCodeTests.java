package io.raftify.replication.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.scan.BuildContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.example.limits.Auditor;
import org.example.limits.LargeLimit;
import org.example.limits.SmallLimit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@NullMarked
class BuildCodeTests {

    static final class Flat {}

    static final class Tiered {}

    static final class Service {
        final Map<String, Object> cache = new HashMap<>();
        final Object rule;

        @Nullable Object lazy;

        Service(Object rule) {
            this.rule = rule;
        }
    }

    @Test
    void injectedRuleAndRevisionMakeAnotherBuild() {
        assertThat(identity(new Service(new Flat()), ""))
                .isEqualTo(identity(new Service(new Flat()), ""))
                .isNotEqualTo(identity(new Service(new Tiered()), ""))
                .isNotEqualTo(identity(new Service(new Flat()), "2"));
    }

    @Test
    void cachesAndLazyFieldsDoNot() {
        Service service = new Service(new Flat());
        long cold = identity(service, "");

        service.cache.put("a", new Tiered());
        service.lazy = new Tiered();

        assertThat(identity(service, "")).isEqualTo(cold);
    }

    @Test
    void classOfABeanMethodIsPartOfTheBuild() {
        assertThat(identityOf(SmallLimit.class))
                .isEqualTo(identityOf(SmallLimit.class))
                .isNotEqualTo(identityOf(LargeLimit.class));
    }

    @Test
    void listenersOfAPublishingBeanArePartOfTheBuild() {
        assertThat(identityOf(SmallLimit.class, Auditor.class)).isNotEqualTo(identityOf(SmallLimit.class));
    }

    private static long identityOf(Class<?>... configuration) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(configuration)) {
            return new BuildCode(
                            List.of(context.getBean("till")),
                            UnaryOperator.identity(),
                            new BuildContext(context.getBeanFactory(), null))
                    .identity(1, "");
        }
    }

    private static long identity(Service service, String revision) {
        return new BuildCode(List.of(service), UnaryOperator.identity(), service::equals).identity(1, revision);
    }
}
