package io.raftify.replication.refresh;

import io.raftify.annotation.Deterministic;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.analysis.Setting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Finds the settings that commands read, and that a refresh by Spring Cloud can change. */
@NullMarked
public final class RefreshCheck {

    private static final Logger log = LoggerFactory.getLogger(RefreshCheck.class);

    private final ReboundBeans beans;
    private final String exclusion;

    private RefreshCheck(ReboundBeans beans, List<Setting> settings) {
        this.beans = beans;
        Set<String> changing = new TreeSet<>();
        settings.forEach(setting -> changing.addAll(beans.thatChange(setting)));
        this.exclusion = beans.exclusionOf(changing);
    }

    /** Call it when all singletons exist. */
    public static List<Finding> check(ConfigurableListableBeanFactory beanFactory, List<Setting> settings) {
        try {
            return ReboundBeans.of(beanFactory).map(beans -> new RefreshCheck(beans, settings)).stream()
                    .flatMap(check -> settings.stream().flatMap(setting -> check.findingOf(setting).stream()))
                    .toList();
        } catch (RuntimeException | LinkageError failure) {
            // RefreshWatch meets the same failure, and warns of it.
            log.debug("The configuration properties could not be inspected", failure);
            return List.of();
        }
    }

    private Optional<Finding> findingOf(Setting setting) {
        Finding.Place place = setting.place();
        if (place == null) {
            return Optional.empty();
        }
        return remedyFor(setting)
                .map(remedy -> new Finding(
                        place,
                        new Finding.Problem(
                                Deterministic.Kind.ENVIRONMENT,
                                "reads a setting that Spring Cloud can refresh (" + setting.name() + ")",
                                setting.name(),
                                "each member would change it at another moment, so one command can give different results.",
                                remedy + ", and change the setting by a deployment.")));
    }

    private Optional<String> remedyFor(Setting setting) {
        if (setting.source() == Setting.Source.ENVIRONMENT) {
            return Optional.of("Inject the value into a field with @Value");
        }
        if (setting.source() == Setting.Source.SCOPED_PROXY && beans.holdsRefreshScope(setting)) {
            return Optional.of("Remove @RefreshScope from its bean");
        }
        return beans.thatChange(setting).isEmpty() ? Optional.empty() : Optional.of("Set " + exclusion);
    }
}
