package io.raftify.autoconfigure;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Evaluates {@link ConditionalOnClient}. The members may be a list or one string. */
final class OnClientCondition extends SpringBootCondition {

    static boolean isClient(Environment environment) {
        return Binder.get(environment)
                .bind("raftify.client.members", Bindable.listOf(String.class))
                .map(members -> members.stream().anyMatch(member -> !member.isBlank()))
                .orElseGet(() -> false);
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean client = isClient(context.getEnvironment());
        return new ConditionOutcome(
                client
                        == metadata.getAnnotations()
                                .get(ConditionalOnClient.class)
                                .getBoolean("value"),
                "raftify.client.members is " + (client ? "set" : "not set"));
    }
}
