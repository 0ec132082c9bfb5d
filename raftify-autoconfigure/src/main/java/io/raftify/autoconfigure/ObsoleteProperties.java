package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Logs the replacement for each configured property that no longer has an effect. */
final class ObsoleteProperties implements InitializingBean {

    private static final Logger log = LoggerFactory.getLogger(ObsoleteProperties.class);

    private static final String GIVE_UP_AFTER = "raftify.proposal.give-up-after";

    private final Environment environment;

    ObsoleteProperties(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void afterPropertiesSet() {
        AdvisoryCheck.run("the obsolete properties", this::report);
    }

    private void report() {
        if (Binder.get(environment).bind(GIVE_UP_AFTER, String.class).isBound()) {
            log.warn(
                    "The property '{}' is ignored: members no longer give up commands. Remove it. A command that runs"
                            + " longer than 'raftify.proposal.timeout' is reported in the log. If it never returns,"
                            + " deploy a version in which it does, and restart the members.",
                    GIVE_UP_AFTER);
        }
    }
}
