package io.raftify.replication.analysis;

import java.lang.reflect.Method;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.ReflectionUtils;

/** With default typing, Jackson writes the class of a collection. During a command, that can be a generated subclass. */
@NullMarked
record DefaultTypingRule(Reach reach, Findings findings) {

    private static final String JACKSON = "(tools|com/fasterxml)/jackson/";
    private static final Pattern OF_JACKSON = Pattern.compile(JACKSON);
    private static final Pattern WRITES =
            Pattern.compile(JACKSON + "\\S+(Mapper|Writer) (writeValue\\w*|valueToTree)\\(");
    private static final Pattern ACTIVATES = Pattern.compile(JACKSON + "\\S+ (activate|enable|set)DefaultTyping");

    /** The getters of a mapper in Jackson 3 and 2, and that of a writer. */
    private static final Pattern GETS_CONFIGURATION = Pattern.compile("serializationConfig|get(Serialization)?Config");

    void check(Call call) {
        if (call.is(WRITES) && hasDefaultTyping(call)) {
            findings.add(Cause.DEFAULT_TYPING, call, call.describe());
        }
    }

    /** A mapper is either an existing object in a field, or is built by the code that the trace passes. */
    private boolean hasDefaultTyping(Call write) {
        Trace trace = new Trace(reach, write.receiver());
        return trace.origins(call -> call.is(OF_JACKSON) && !call.is(ACTIVATES)).stream()
                .anyMatch(origin -> (origin instanceof Call call && call.is(ACTIVATES))
                        || reach.fields(Stream.of(origin))
                                .flatMap(field -> reach.objects().valuesOf(field).stream())
                                .anyMatch(DefaultTypingRule::hasTyper));
    }

    /** Jackson 2 is no dependency of raftify, so both versions are read by reflection. */
    private static boolean hasTyper(Object mapper) {
        return methodsOf(mapper, GETS_CONFIGURATION.asMatchPredicate())
                .flatMap(getter -> Stream.ofNullable(ReflectionUtils.invokeMethod(getter, mapper)))
                .anyMatch(configuration -> methodsOf(configuration, "getDefaultTyper"::equals)
                        .anyMatch(
                                getter -> ReflectionUtils.invokeMethod(getter, configuration, (Object) null) != null));
    }

    private static Stream<Method> methodsOf(Object object, Predicate<String> names) {
        return Stream.of(object.getClass().getMethods()).filter(method -> names.test(method.getName()));
    }
}
