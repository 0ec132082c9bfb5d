package io.raftify.autoconfigure;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Ignores a plain value under the name of a section that preview 2 did not have, such as {@code RAFTIFY_FORMAT=json}. The
 * application may own that key, and the binder would reject it. {@link UnknownProperties} reports it.
 */
final class NewerSections implements ConfigurationPropertiesBindHandlerAdvisor {

    private static final Set<String> NAMES = Set.of(
            "raftify.backup",
            "raftify.client",
            "raftify.coordination",
            "raftify.effects",
            "raftify.format",
            "raftify.monitoring",
            "raftify.repair",
            "raftify.replay",
            "raftify.state",
            "raftify.storage.lmdb");

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                return (error instanceof ConverterNotFoundException && NAMES.contains(name.toString()))
                                || isUnusedBackupKey(name, context)
                        ? null
                        : super.onFailure(name, target, context, error);
            }
        };
    }

    /** Without a location, no backups are scheduled, and the application may own a key such as {@code raftify.backup.interval}. */
    private static boolean isUnusedBackupKey(ConfigurationPropertyName name, BindContext context) {
        return name.toString().startsWith("raftify.backup.")
                && new Binder(context.getSources())
                        .bind("raftify.backup.location", String.class)
                        .orElse("")
                        .isBlank();
    }
}
