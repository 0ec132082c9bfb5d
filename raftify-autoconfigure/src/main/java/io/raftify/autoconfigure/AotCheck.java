package io.raftify.autoconfigure;

import io.raftify.check.AdvisoryCheck;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.lang.model.element.Modifier;
import org.slf4j.LoggerFactory;
import org.springframework.aot.generate.GeneratedClass;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Spring AOT evaluates conditions during the build, and would ignore a later change of the properties that select beans. This records
 * them in the generated code, which compares them at startup.
 */
final class AotCheck implements BeanFactoryInitializationAotProcessor {

    private static final String CLIENT = "raftify.client.members";
    private static final String ENABLED = "raftify.enabled";
    private static final String COORDINATION = "raftify.service.coordination";

    /** A change of one of these fails the start. A change of another property is logged. */
    private static final List<String> FATAL = List.of(CLIENT, COORDINATION);

    @Override
    public BeanFactoryInitializationAotContribution processAheadOfTime(ConfigurableListableBeanFactory beans) {
        Map<String, Boolean> built =
                switches(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class));
        return (generation, code) -> {
            GeneratedClass generated = generation
                    .getGeneratedClasses()
                    .addForFeatureComponent("Switches", AotCheck.class, type -> type.addModifiers(Modifier.PUBLIC));
            GeneratedMethod check = generated.getMethods().add("check", method -> {
                method.addModifiers(Modifier.PUBLIC, Modifier.STATIC).addParameter(Environment.class, "environment");
                built.forEach(
                        (name, on) -> method.addStatement("$T.compare(environment, $S, $L)", AotCheck.class, name, on));
            });
            code.addInitializer(check.toMethodReference());
        };
    }

    /** Called by the generated code. */
    static void compare(Environment environment, String name, boolean built) {
        if (FATAL.contains(name)) {
            reportChange(environment, name, built);
        } else {
            AdvisoryCheck.run("the property '" + name + "'", () -> reportChange(environment, name, built));
        }
    }

    private static void reportChange(Environment environment, String name, boolean built) {
        if (!switchNames(environment).contains(name) || isOn(environment, name) == built) {
            return;
        }
        String problem = "The property '%s' is %s, but was %s when Spring AOT fixed the beans of this application."
                .formatted(name, built ? "unset or off" : "in use", built ? "in use" : "unset or off");
        String action =
                "Give process-aot the same setting and build again, or start without -Dspring.aot.enabled=true.";
        if (FATAL.contains(name)) {
            throw new ConfigurationException(problem, action);
        }
        LoggerFactory.getLogger(AotCheck.class).warn("{} The change has no effect. {}", problem, action);
    }

    private static Map<String, Boolean> switches(Environment environment) {
        Map<String, Boolean> switches = new LinkedHashMap<>();
        switchNames(environment).forEach(name -> switches.put(name, isOn(environment, name)));
        return switches;
    }

    private static List<String> switchNames(Environment environment) {
        return OnClientCondition.isClient(environment)
                ? List.of(CLIENT, ENABLED)
                : List.of(CLIENT, ENABLED, COORDINATION, "raftify.service.enabled");
    }

    private static boolean isOn(Environment environment, String name) {
        if (name.equals(CLIENT)) {
            return OnClientCondition.isClient(environment);
        }
        String byDefault = name.equals(ENABLED) ? "true" : "false";
        return environment.getProperty(name, byDefault).equalsIgnoreCase("true");
    }
}
