package io.raftify.compatibility;

import io.raftify.annotation.Added;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import io.raftify.replication.journal.Journal;
import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Position;
import io.raftify.replication.journal.JournalReceiver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The application with a journal and {@code @Added} fields in the recorded data. Keep its names, types and behavior unchanged. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class Bank {

    record Account(long cents, @Added @Nullable String note) {}

    record Posting(
            String account, long cents, @Added @Nullable String note) {}

    @Bean
    Postings postings() {
        return new Postings();
    }

    @Bean
    Accounts accounts(Postings postings) {
        return new Accounts(postings);
    }

    @Bean
    Books books(Postings postings) {
        return new Books(postings);
    }

    static class Postings extends Journal<Posting> {}

    static class Accounts {

        @ReplicatedState
        private final StoredMap<String, Account> accounts = StoredMap.create();

        private final Postings postings;

        Accounts(Postings postings) {
            this.postings = postings;
        }

        /** Adds two entries. Only the second one and its account have a note, so that {@code @Added} is stored with and without a value. */
        @ReplicatedCommand(value = "accounts.transfer", atomic = true)
        public void transfer(String name, long cents, @Nullable CommandContext context) {
            post(new Posting(name + "-from", -cents, null), context);
            post(new Posting(name + "-to", cents, "größe-" + name), context);
        }

        private void post(Posting posting, @Nullable CommandContext context) {
            accounts.put(posting.account(), new Account(posting.cents(), posting.note()));
            postings.add(posting, context);
        }

        @ReplicatedQuery
        public List<String> content() {
            List<String> content = new ArrayList<>();
            accounts.forEach((name, account) -> content.add(name + " " + account));
            return content;
        }
    }

    /** Keeps each entry as a line that begins with its position. It is unavailable until it is opened. */
    static class Books implements JournalReceiver<Posting> {

        private final Postings postings;
        private final List<String> lines = new ArrayList<>();
        private boolean available;

        Books(Postings postings) {
            this.postings = postings;
        }

        /** Becomes available, with these lines as its content. */
        synchronized void open(List<String> stored) {
            lines.clear();
            lines.addAll(stored);
            available = true;
        }

        synchronized void shut() {
            available = false;
        }

        synchronized List<String> lines() {
            return List.copyOf(lines);
        }

        @Override
        public Journal<Posting> journal() {
            return postings;
        }

        @Override
        public Duration keep() {
            return Features.FOREVER;
        }

        @Override
        public synchronized Position position() {
            if (!available) {
                throw new IllegalStateException("The books are unavailable");
            }
            if (lines.isEmpty()) {
                return Position.START;
            }
            String last = lines.get(lines.size() - 1);
            return Position.parse(last.substring(0, last.indexOf(' ')));
        }

        @Override
        public synchronized void store(Batch<Posting> batch) {
            if (!position().equals(batch.from())) {
                throw new IllegalStateException("The batch does not follow " + position());
            }
            for (Journal.Entry<Posting> entry : batch.entries()) {
                lines.add(entry.position() + " " + entry.time() + " " + entry.value() + " " + entry.endsCommand());
            }
        }
    }
}
