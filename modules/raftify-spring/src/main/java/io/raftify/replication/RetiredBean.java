package io.raftify.replication;

import org.jspecify.annotations.Nullable;

/**
 * Declared as a bean, states that a replicated bean was removed on purpose, with all of its commands. <b>Its state is deleted.</b>
 *
 * @param bean the name that the bean had
 * @param commandPrefix only for a {@link io.raftify.annotation.LibraryBean}, whose commands cannot have changed other beans: log entries
 *     whose command starts with this prefix are skipped. If null, an entry of the bean parks the member
 */
public record RetiredBean(String bean, @Nullable String commandPrefix) {

    public RetiredBean {
        if (bean.isBlank() || (commandPrefix != null && commandPrefix.isBlank())) {
            throw new IllegalArgumentException("The name and command prefix of a retired bean must not be blank.");
        }
    }

    /** Retires a bean that has no entries left in any member's log. */
    public RetiredBean(String bean) {
        this(bean, null);
    }
}
