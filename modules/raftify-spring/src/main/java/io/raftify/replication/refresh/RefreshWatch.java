package io.raftify.replication.refresh;

import io.raftify.replication.analysis.Setting;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Notices when Spring Cloud changes a setting that commands read. A build has its settings for the life of its process, so a refresh lets
 * two members of one build compute different states, and lets a replay differ from the first run. Thread-safe.
 */
public final class RefreshWatch implements SmartApplicationListener {

    private static final Logger log = LoggerFactory.getLogger(RefreshWatch.class);

    private static final String ENVIRONMENT_CHANGED =
            "org.springframework.cloud.context.environment.EnvironmentChangeEvent";
    private static final String SCOPE_REFRESHED =
            "org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent";
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);

    private final InternalNode node;
    private final ReboundBeans beans;
    private final List<Setting> settings;

    /** The last known values, by the names of their settings. */
    private final Map<String, String> values = new HashMap<>();

    /** Whether a refresh binds one of the settings again. */
    private final boolean anyRebound;

    private RefreshWatch(InternalNode node, ReboundBeans beans, List<Setting> settings) {
        this.node = node;
        this.beans = beans;
        this.settings = settings;
        this.anyRebound =
                settings.stream().anyMatch(setting -> !beans.thatChange(setting).isEmpty());
        settings.forEach(setting -> values.put(setting.name(), setting.value()));
    }

    /** Watches for the refreshes that the startup check has missed or tolerated. Call it once, when all singletons exist. */
    public static void start(ConfigurableApplicationContext context, InternalNode node, List<Setting> settings) {
        if (settings.isEmpty()) {
            return;
        }
        warnOfScopedBeans(settings);
        try {
            // Listeners of the same order run as they were added, so this one follows the listener that binds the beans
            // again.
            ReboundBeans.of(context.getBeanFactory())
                    .ifPresent(beans -> context.addApplicationListener(new RefreshWatch(node, beans, settings)));
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "The configuration properties could not be inspected, so a refresh is not watched. Do not refresh these settings: {}",
                    settings,
                    failure);
        }
    }

    private static void warnOfScopedBeans(List<Setting> settings) {
        List<String> fields = namesOf(settings, Setting.Source.SCOPED_PROXY);
        if (!fields.isEmpty()) {
            log.warn(
                    "The settings of the beans in {} do not count as a part of the build, because their scope hides them from"
                            + " raftify. Remove the scope. Until then, change such a setting only in a deployment that also changes"
                            + " raftify.deployment.revision.",
                    fields);
        }
    }

    private static List<String> namesOf(List<Setting> settings, Setting.Source source) {
        return settings.stream()
                .filter(setting -> setting.source() == source)
                .map(Setting::name)
                .toList();
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return type.getName().equals(ENVIRONMENT_CHANGED) || type.getName().equals(SCOPE_REFRESHED);
    }

    @Override
    public synchronized void onApplicationEvent(ApplicationEvent event) {
        if (event.getClass().getName().equals(ENVIRONMENT_CHANGED)) {
            List<String> changed = readChanges();
            if (!changed.isEmpty()) {
                warnOfChange(changed);
            }
            // Every refresh resets a bean to its defaults for a moment, in which a command may have run.
            if (!changed.isEmpty() || anyRebound) {
                snapshotIfAlone();
            }
        } else if (!namesOf(settings, Setting.Source.SCOPED_PROXY).isEmpty()) {
            // The values in a scoped bean cannot be compared, so each refresh may have changed one.
            snapshotIfAlone();
        }
    }

    private List<String> readChanges() {
        List<String> changed = new ArrayList<>();
        for (Setting setting : settings) {
            // A refresh changes only the sources of properties that Spring loads itself.
            if (setting.source() != Setting.Source.PROCESS && hasChanged(setting)) {
                changed.add(setting.name());
            }
        }
        return changed;
    }

    private boolean hasChanged(Setting setting) {
        try {
            String value = setting.reader()
                    .apply(setting.owners().stream().map(beans::current).toList());
            return !value.equals(values.put(setting.name(), value));
        } catch (RuntimeException | LinkageError unreadable) {
            // An exception would end the refresh halfway.
            log.debug("The setting {} cannot be read, so it counts as changed", setting, unreadable);
            return true;
        }
    }

    private void warnOfChange(List<String> changed) {
        if (isAlone()) {
            log.warn(
                    "A refresh has changed the settings {}, which commands read. Keep the new values for the next start, because a"
                            + " replay with the old ones would change answers. In future, change these settings by a restart.",
                    changed);
        } else {
            log.warn(
                    "A refresh has changed the settings {}, which commands read. The members' states can differ while their values"
                            + " do. Give every member the same values now, and then restart one member at a time. In future,"
                            + " change these settings by a deployment.",
                    changed);
        }
    }

    private boolean isAlone() {
        return node.status().peers().isEmpty();
    }

    /** A replay has only one value for each setting, and a member without peers has nobody from whom it could copy the state. */
    private void snapshotIfAlone() {
        if (!isAlone()) {
            return;
        }
        try {
            long applied = node.applyingIndex();
            node.snapshot().get(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (node.coveredIndex() < applied) {
                // That snapshot had begun before the refresh.
                node.snapshot().get(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            warnOfMissingSnapshot(interrupted);
        } catch (ExecutionException | TimeoutException failed) {
            warnOfMissingSnapshot(failed);
        }
    }

    private static void warnOfMissingSnapshot(Exception cause) {
        log.warn(
                "No snapshot was written after a refresh, so this member may park after a crash. Stop it gracefully, which writes a"
                        + " snapshot, and start it again.",
                cause);
    }
}
