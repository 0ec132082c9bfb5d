package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Correct programs that resemble a mistake start without an annotation, and the mistakes next to them do not. */
@NullMarked
class CorrectProgramsTests {

    static class Notes {
        @ReplicatedState
        String last = "";
    }

    /** Lombok's {@code @EqualsAndHashCode(callSuper = true)} generates these methods. */
    @SuppressWarnings({"SuperCallToObjectMethod", "ThrowableEqualsHashCode"})
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Refused && super.equals(other);
        }

        @Override
        public int hashCode() {
            return 59 * super.hashCode();
        }
    }

    static class ThrownException extends Notes {
        @ReplicatedCommand("note")
        public void note(String text) {
            if (new HashSet<>(List.of("", "-")).contains(text)) {
                throw new Refused();
            }
            last = text;
        }
    }

    static class HashedException extends Notes {
        @ReplicatedCommand("note")
        public void note(String text) {
            last = text + new Refused().hashCode();
        }
    }

    static class CollectedException extends Notes {
        @ReplicatedCommand("note")
        public void note(String text) {
            Set<RuntimeException> failures = new HashSet<>();
            try {
                if (text.isEmpty()) {
                    throw new Refused();
                }
            } catch (Refused refused) {
                failures.add(refused);
            }
            last = text + failures.hashCode();
        }
    }

    static final class Patterns {
        private static final Map<String, Pattern> COMPILED = new ConcurrentHashMap<>();
        private static final Map<String, Pattern> QUOTED = new ConcurrentHashMap<>();
        private static final Map<String, List<String>> GROUPS = new ConcurrentHashMap<>();
        static int flags;

        private Patterns() {}

        static Pattern compiled(String regex) {
            return COMPILED.computeIfAbsent(regex, Pattern::compile);
        }

        static Pattern quoted(String text) {
            return QUOTED.computeIfAbsent(text, key -> Pattern.compile(Pattern.quote(key), Pattern.CASE_INSENSITIVE));
        }

        static Pattern withFlags(String regex, int given) {
            return COMPILED.computeIfAbsent(regex, key -> Pattern.compile(key, given));
        }

        static Pattern withCurrentFlags(String regex) {
            return COMPILED.computeIfAbsent(regex, key -> Pattern.compile(key, flags));
        }

        static Pattern literal(String text) {
            return COMPILED.computeIfAbsent(text, key -> Pattern.compile(key, Pattern.LITERAL));
        }

        static List<String> group(String name) {
            return GROUPS.computeIfAbsent(name, key -> new ArrayList<>());
        }

        static int count() {
            return COMPILED.size();
        }
    }

    static class CachedPatterns extends Notes {
        @ReplicatedCommand("note")
        public void note(String regex) {
            last = Patterns.quoted(regex).matcher(last).replaceAll("") + matches(regex);
        }

        @ReplicatedQuery
        public boolean isMatched(String regex) {
            return matches(regex);
        }

        private boolean matches(String regex) {
            return Patterns.compiled(regex).matcher(last).matches();
        }
    }

    static class CacheOfCapturedValue extends Notes {
        @ReplicatedCommand("note")
        public void note(String regex, int flags) {
            last = Patterns.withFlags(regex, flags).matcher(last).replaceAll("");
        }
    }

    static class CacheOfField extends Notes {
        @ReplicatedCommand("note")
        public void note(String regex) {
            last = Patterns.withCurrentFlags(regex).matcher(last).replaceAll("");
        }
    }

    static class CacheOfTwoFunctions extends Notes {
        @ReplicatedCommand("note")
        public void note(String text, boolean literal) {
            last = (literal ? Patterns.literal(text) : Patterns.compiled(text))
                    .matcher(last)
                    .replaceAll("");
        }
    }

    static class CacheOfMutableValue extends Notes {
        @ReplicatedCommand("note")
        public void note(String name) {
            last = Patterns.group(name).toString();
        }
    }

    static class CountedCache extends Notes {
        @ReplicatedCommand("note")
        public void note(String regex) {
            last = Patterns.compiled(regex).pattern() + Patterns.count();
        }
    }

    static class Gauged extends Notes {
        final AtomicLong calls = new AtomicLong();
        private final LongAdder characters = new LongAdder();

        @ReplicatedCommand("note")
        public void note(String text) {
            calls.incrementAndGet();
            characters.add(text.length());
            last = text;
        }

        public double gauge() {
            return characters.sum() / (double) calls.get();
        }
    }

    static class QueriedCounter extends Gauged {
        @ReplicatedQuery
        public long calls() {
            return calls.get();
        }
    }

    static class QueriedAlias extends Gauged {
        private final Number alias = calls;

        @ReplicatedQuery
        public long calls() {
            return alias.longValue();
        }
    }

    static class UsedCounter extends Notes {
        private final AtomicLong ids = new AtomicLong();

        @ReplicatedCommand("note")
        public void note(String text) {
            last = text + ids.incrementAndGet();
        }
    }

    static class ForgottenState extends Notes {
        private int sold;

        @ReplicatedCommand("sell")
        public void sell() {
            sold++;
        }

        public int gauge() {
            return sold;
        }
    }

    @SuppressWarnings({"StringCaseLocaleUsage", "DefaultLocale"})
    static class ChangedCase extends Notes {
        @ReplicatedCommand("note")
        public void note(String text) {
            last = text.toLowerCase() + text.toUpperCase();
        }
    }

    static class Described extends Notes {
        @ReplicatedCommand("note")
        public void note(String text) {
            last = text;
        }

        @Override
        public String toString() {
            return "Notes(last=" + text() + ")";
        }

        private String text() {
            return last;
        }
    }

    static class DescribedAndExposed extends Described {
        public String getLast() {
            return last;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {ThrownException.class, CachedPatterns.class, Gauged.class, ChangedCase.class, Described.class})
    void correctProgramStarts(Class<?> bean) {
        assertThat(findings(context(bean))).isEmpty();
        assertThat(findings(context(bean))).isEmpty();
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments(HashedException.class, "[IDENTITY]"),
                arguments(CollectedException.class, "[IDENTITY]"),
                arguments(CacheOfCapturedValue.class, "Patterns.COMPILED"),
                arguments(CacheOfField.class, "Patterns.COMPILED"),
                arguments(CacheOfTwoFunctions.class, "Patterns.COMPILED"),
                arguments(CacheOfMutableValue.class, "Patterns.GROUPS"),
                arguments(CountedCache.class, "Patterns.COMPILED"),
                arguments(QueriedCounter.class, "Mark 'calls' @ReplicatedState"),
                arguments(QueriedAlias.class, "Mark 'calls' @ReplicatedState"),
                arguments(UsedCounter.class, "Mark 'ids' @ReplicatedState"),
                arguments(ForgottenState.class, "Mark 'sold' @ReplicatedState"),
                arguments(DescribedAndExposed.class, "getLast()"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeIsRefused(Class<?> bean, String finding) {
        assertThat(findings(context(bean))).contains(finding);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tr-TR", "az", "lt"})
    void changeOfCaseIsRefusedInALanguageWithItsOwnRules(String language) {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag(language));
        try {
            assertThat(findings(context(ChangedCase.class))).contains("default locale", "String.toLowerCase()");
        } finally {
            Locale.setDefault(before);
        }
    }
}
