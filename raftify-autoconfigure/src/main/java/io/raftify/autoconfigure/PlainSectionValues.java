package io.raftify.autoconfigure;

import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Treats a plain value under the name of an optional section, such as {@code RAFTIFY_FORMAT=json}, like any unknown property:
 * {@link UnknownProperties} warns of it. The binder would fail the start instead.
 */
@NullMarked
final class PlainSectionValues implements ConfigurationPropertiesBindHandlerAdvisor {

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
                return error instanceof ConverterNotFoundException && NAMES.contains(name.toString())
                        ? null
                        : super.onFailure(name, target, context, error);
            }
        };
    }
}
