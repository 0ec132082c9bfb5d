package io.raftify.replication.undo;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The rollback of a {@link StreamedState} needs no copy of its bytes in the heap, and gives the same outcome on every member. */
@NullMarked
class StreamedRollbackTests {

    static final class SoldOut extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Its bytes are a function of two numbers, so they can exceed the heap. */
    static class Blocks implements StreamedState {
        private static final int BLOCK = 1 << 20;

        private int blocks;
        private byte value;

        @ReplicatedCommand("state.set")
        public void set(int count, byte next) {
            blocks = count;
            value = next;
            if (next < 0) {
                throw new SoldOut();
            }
        }

        @ReplicatedQuery
        public String show() {
            return blocks + " of " + value;
        }

        @Override
        public StateSnapshot snapshot() {
            int count = blocks;
            byte[] block = new byte[BLOCK];
            Arrays.fill(block, value);
            return out -> {
                out.write(block[0]);
                for (int i = 0; i < count; i++) {
                    out.write(block);
                }
                out.close();
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            value = (byte) in.read();
            byte[] block = new byte[BLOCK];
            for (blocks = 0; in.readNBytes(block, 0, BLOCK) == BLOCK && block[BLOCK - 1] == value; ) {
                blocks++;
            }
        }

        @Override
        public byte[] digest() {
            return new byte[] {(byte) blocks, value};
        }
    }

    private static void assertRolledBack(int blocks) {
        context(Blocks.class).run(context -> {
            Blocks state = context.getBean(Blocks.class);
            state.set(blocks, (byte) 7);

            assertThatExceptionOfType(SoldOut.class).isThrownBy(() -> state.set(1, (byte) -1));

            assertThat(state.show()).isEqualTo(blocks + " of 7");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void theBytesComeBackFromTheHeapOrFromAFile(int blocks) {
        assertRolledBack(blocks);
    }

    @Test
    @Tag("slow")
    void aStateThatExceedsTheHeapIsRolledBack() {
        assertRolledBack((int) (Runtime.getRuntime().maxMemory() / Blocks.BLOCK) + 1);
    }

    static class Stock implements StreamedState {
        private final Map<String, Integer> left = new HashMap<>();

        @ReplicatedCommand("stock.add")
        public void add(String item) {
            left.merge(item, 1, Integer::sum);
        }

        /** A hash table that is due to grow does so before it calls the function, which changes its order. */
        @ReplicatedCommand("stock.take")
        public void take(String item, int count) {
            left.compute(item, (key, present) -> {
                if (present == null || present < count) {
                    throw new SoldOut();
                }
                return present - count;
            });
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] text = left.toString().getBytes(StandardCharsets.UTF_8);
            return out -> out.write(text);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            left.clear();
            Matcher entries =
                    Pattern.compile("([\\w-]+)=(\\d+)").matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            entries.results().forEach(entry -> left.put(entry.group(1), Integer.valueOf(entry.group(2))));
        }

        @Override
        public byte[] digest() {
            return new TreeMap<>(left).toString().getBytes(StandardCharsets.UTF_8);
        }
    }

    static class Orders {
        private final Stock stock;

        Orders(Stock stock) {
            this.stock = stock;
        }

        @ReplicatedCommand("orders.place")
        public boolean place(String item) {
            try {
                stock.take(item, 5);
                return true;
            } catch (SoldOut waits) {
                return false;
            }
        }
    }

    @Test
    void anotherOrderOfTheBytesIsNoWrite() {
        context(Stock.class, Orders.class).run(context -> {
            for (int i = 0; i < 30; i++) {
                context.getBean(Stock.class).add("sku-" + i);

                assertThat(context.getBean(Orders.class).place("sku-0")).isFalse();
            }
        });
    }

    static class Vault implements StreamedState {
        private long[] cents = {0};
        private int fee;

        @ReplicatedCommand("vault.fee")
        public void setFee(int next) {
            if (next < 0) {
                throw new SoldOut();
            }
            fee = next;
        }

        @ReplicatedQuery
        public long balance() {
            return cents[0];
        }

        protected long[] account() {
            return cents;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] bytes = {(byte) cents[0], (byte) fee};
            return out -> out.write(bytes);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            cents = new long[] {in.read()};
            fee = in.read();
        }
    }

    /** Its state is a reference into another streamed state. */
    abstract static class Wallet implements StreamedState {
        private long[] account;

        Wallet(Vault vault) {
            this.account = vault.account();
        }

        protected abstract Vault vault();

        @ReplicatedCommand("wallet.credit")
        public void credit(int amount) {
            account[0] += amount;
            if (account[0] > 100) {
                throw new SoldOut();
            }
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            account = vault().account();
        }
    }

    static class WalletOfProvider extends Wallet {
        private final ObjectProvider<Vault> vaults;

        WalletOfProvider(ObjectProvider<Vault> vaults) {
            super(vaults.getObject());
            this.vaults = vaults;
        }

        @Override
        protected Vault vault() {
            return vaults.getObject();
        }
    }

    static class WalletOfField extends Wallet {
        private final Vault vault;

        WalletOfField(Vault vault) {
            super(vault);
            this.vault = vault;
        }

        @Override
        protected Vault vault() {
            return vault;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {WalletOfField.class, WalletOfProvider.class})
    void aStateThatIndexesAnotherIsRebuiltWithIt(Class<? extends Wallet> type) {
        context(type, Vault.class).run(context -> {
            Vault vault = context.getBean(Vault.class);
            Wallet wallet = context.getBean(type);

            assertThatExceptionOfType(SoldOut.class).isThrownBy(() -> vault.setFee(-1));
            wallet.credit(10);
            assertThat(vault.balance()).isEqualTo(10);

            assertThatExceptionOfType(SoldOut.class).isThrownBy(() -> wallet.credit(100));
            wallet.credit(10);
            assertThat(vault.balance()).isEqualTo(20);
        });
    }

    /** Its streamed state is an index of converted values. */
    static class Documents implements StreamedState {
        @ReplicatedState
        private final List<ObjectNode> all = new ArrayList<>(List.of(JsonNodeFactory.instance.objectNode()));

        private ObjectNode first = JsonNodeFactory.instance.objectNode();

        @ReplicatedCommand("documents.index")
        public void index() {
            first = all.getFirst();
        }

        @ReplicatedCommand("documents.put")
        public void put(String key) {
            all.getFirst().put(key, 1);
            if (key.isEmpty()) {
                throw new SoldOut();
            }
        }

        @ReplicatedQuery
        public String show() {
            return first.toString();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {
            first = all.getFirst();
        }
    }

    @Test
    @ExtendWith(WithConverters.class)
    void anIndexOfConvertedValuesIsRebuilt() {
        context(Documents.class).run(context -> {
            Documents documents = context.getBean(Documents.class);
            documents.index();

            assertThatExceptionOfType(SoldOut.class).isThrownBy(() -> documents.put(""));
            documents.put("a");

            assertThat(documents.show()).isEqualTo("{\"a\":1}");
        });
    }

    /** Its publisher could be any object. */
    static class Archive implements StreamedState {
        static final AtomicInteger SNAPSHOTS = new AtomicInteger();

        @Autowired
        @Nullable ApplicationEventPublisher publisher;

        @ReplicatedCommand("archive.touch")
        public void touch() {}

        @Override
        public StateSnapshot snapshot() {
            SNAPSHOTS.incrementAndGet();
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void anUnrelatedStateIsNotSaved() {
        context(Vault.class, WalletOfField.class, Archive.class).run(context -> {
            int before = Archive.SNAPSHOTS.get();

            assertThatExceptionOfType(SoldOut.class)
                    .isThrownBy(() -> context.getBean(Vault.class).setFee(-1));

            assertThat(Archive.SNAPSHOTS).hasValue(before);
        });
    }
}
