package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.Deterministic.Kind;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A command gets advice if it can tell a collection of the state from the subclass that stands in for it. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("ReferenceEquality")
class CollectionIdentityTests {

    static final class Cart {

        private List<String> items = new ArrayList<>();

        List<String> getItems() {
            return items;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other || (other instanceof Cart cart && (items == cart.items || items.equals(cart.items)));
        }

        @Override
        public int hashCode() {
            return items.hashCode();
        }
    }

    abstract static class Shop {

        @ReplicatedState
        protected final Map<String, List<String>> lists = new LinkedHashMap<>();

        @ReplicatedState
        protected final Map<String, Cart> carts = new LinkedHashMap<>();

        protected Cart cart(String id) {
            return Objects.requireNonNull(carts.get(id));
        }
    }

    static class Revealing extends Shop {

        @ReplicatedCommand("revealing.elements")
        public boolean elements(String from, String to) {
            return lists.get(from) == lists.get(to);
        }

        @ReplicatedCommand("revealing.variables")
        public boolean variables(String from, String to) {
            List<String> source = lists.get(from);
            List<String> target = cart(to).getItems();
            return source != target;
        }

        @ReplicatedCommand("revealing.type")
        public String type(String id) {
            return cart(id).getItems().getClass().getName();
        }
    }

    static class Correct extends Shop {

        private static final List<String> NONE = List.of();

        @ReplicatedCommand("correct.constants")
        public boolean constants(String id) {
            List<String> list = lists.getOrDefault(id, NONE);
            return list == NONE || list == Collections.<String>emptyList() || lists.get(id) == null;
        }

        @ReplicatedCommand("correct.entities")
        public boolean entities(String from, String to) {
            return cart(from) == cart(to)
                    || cart(from).equals(cart(to))
                    || cart(from).getClass() == Cart.class;
        }

        @ReplicatedCommand("correct.instance-of")
        public boolean instanceOf(String id) {
            return lists.get(id) instanceof RandomAccess;
        }

        @ReplicatedCommand("correct.copy")
        public String copy(String id) {
            List<String> copy = new ArrayList<>(cart(id).getItems());
            cart(id).items = new ArrayList<>();
            return copy.getClass().getName();
        }

        @Deterministic(value = "only a shortcut", ignore = Kind.IDENTITY)
        @ReplicatedCommand("correct.reviewed")
        public boolean reviewed(String from, String to) {
            return lists.get(from) == lists.get(to);
        }

        @ReplicatedQuery
        public boolean query(String from, String to) {
            return lists.get(from) == lists.get(to);
        }
    }

    @Test
    void aComparisonOrAClassIsAFinding(CapturedOutput output) {
        assertThat(warning(context(Revealing.class))).contains("a generated subclass", "names 3 places");

        assertThat(output)
                .contains(
                        "elements(String, String) compares two collections of the state by identity",
                        "variables(): ==",
                        "type(String) asks a collection of the state for its class",
                        "[IDENTITY]");
    }

    @Test
    void otherComparisonsNeedNoAdvice(CapturedOutput output) {
        assertThat(warning(context(Correct.class))).isEmpty();
        assertThat(output).doesNotContain("were not checked");
    }
}
