package io.raftify.autoconfigure;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.Resync;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.springframework.beans.factory.BeanRegistrar;
import org.springframework.beans.factory.BeanRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Versions of one bean that differ in more than their results. */
@NullMarked
final class Shops {
    static final int LIMIT = 50;

    private Shops() {}

    record PriceSet(int price) {}

    static class Events {
        final List<Object> received = new CopyOnWriteArrayList<>();

        @EventListener({PriceSet.class, Resync.class})
        void on(Object event) {
            received.add(event);
        }
    }

    static class Labels {
        @Cacheable(cacheNames = "labels", key = "'price'")
        public int label(IntSupplier price) {
            return price.getAsInt();
        }

        @CacheEvict(cacheNames = "labels", key = "'price'")
        public void forget() {}
    }

    interface Fee {
        int cents();
    }

    static final class NoFee implements Fee {
        @Override
        public int cents() {
            return 0;
        }
    }

    static final class OneCent implements Fee {
        @Override
        public int cents() {
            return 1;
        }
    }

    static class Shop {
        @Autowired
        private Labels labels;

        @Autowired
        private ObjectProvider<Fee> fee;

        @ReplicatedState
        int price;

        @ReplicatedCommand("shop.set")
        public void set(int cents, CommandContext context) {
            price = cents + fee.getObject().cents();
            labels.forget();
            context.publish(new PriceSet(advertised(price)));
        }

        protected int advertised(int cents) {
            return cents;
        }

        @ReplicatedCommand(value = "shop.raise", atomic = false)
        public void raise(int cents) {
            price += cents;
        }

        @ReplicatedQuery
        public int price() {
            return price;
        }
    }

    static class Atomic extends Shop {
        @Override
        @ReplicatedCommand(value = "shop.raise", atomic = true)
        public void raise(int cents) {
            price += cents;
            if (price > LIMIT) {
                throw new IllegalArgumentException("Too much");
            }
        }
    }

    static class Modest extends Shop {
        @Override
        protected int advertised(int cents) {
            return Math.min(cents, LIMIT);
        }
    }

    static class Noted extends Shop {
        @ReplicatedState
        private String note = "";

        @ReplicatedCommand("shop.note")
        public void note(String text) {
            note = text;
        }

        @ReplicatedQuery
        public String noted() {
            return note;
        }
    }

    static class Counting extends Shop {
        @ReplicatedState
        int raises;

        @Override
        @ReplicatedCommand(value = "shop.raise", atomic = false)
        public void raise(int cents) {
            price += cents;
            raises++;
        }
    }

    static class Reminders {
        @ReplicatedState
        private int open;

        @ReplicatedCommand("reminders.add")
        public void add(Duration delay, CommandContext context) {
            open++;
            context.schedule("reminders.fire", "key", delay);
        }

        @ReplicatedTimer("reminders.fire")
        void fire(String key) {
            open--;
        }

        @ReplicatedQuery
        public int open() {
            return open;
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableCaching
    @Import({Events.class, Labels.class, Version.class})
    static class Application {
        @Bean
        ConcurrentMapCacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    /** Registers the classes that the properties name. */
    static class Version implements BeanRegistrar {
        @Override
        public void register(BeanRegistry registry, Environment environment) {
            registry.registerBean("shop", nested(environment.getProperty("shop", "Shop")));
            registry.registerBean("fee", nested(environment.getProperty("fee", "NoFee")));
            if (environment.containsProperty("reminders")) {
                registry.registerBean("reminders", Reminders.class);
            }
        }

        private static Class<?> nested(String name) {
            return ClassUtils.resolveClassName(Shops.class.getName() + "$" + name, null);
        }
    }
}
