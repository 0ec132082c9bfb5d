package io.raftify.replication;

import io.raftify.benchmarks.shop.app.Drafts;
import io.raftify.benchmarks.shop.app.MutableOrder;
import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.RandomOrders;
import io.raftify.benchmarks.shop.app.Shop;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;

/** The commands of the shop that {@link SpringLayerBenchmark} measures. A large order has 50 lines and a null field, and was parsed from JSON. */
public enum ShopCommand {
    PLACE,
    PLACE_LARGE,
    CHECKOUT,
    SAVE,
    SAVE_LARGE,
    SAVE_KOTLIN,
    SAVE_MUTABLE;

    private static final String KOTLIN_SAVES = "io.raftify.benchmarks.shop.app.KotlinSaves";

    /** The class that brings the command's bean into a context. */
    Class<?> component() {
        return switch (this) {
            case PLACE, PLACE_LARGE, CHECKOUT -> Shop.class;
            case SAVE, SAVE_LARGE, SAVE_MUTABLE -> Drafts.class;
            case SAVE_KOTLIN -> kotlinSaves();
        };
    }

    private static Class<?> kotlinSaves() {
        try {
            return Class.forName(KOTLIN_SAVES);
        } catch (ClassNotFoundException absent) {
            throw new IllegalStateException(
                    "The Kotlin order is not on the class path. Run 'benchmarks/run-shop layer', which compiles it.",
                    absent);
        }
    }

    /** Makes a new order, and returns the call that passes it to the command. */
    Runnable prepare(BeanFactory beans, RandomOrders orders) {
        Order order = this == PLACE_LARGE || this == SAVE_LARGE ? orders.nextLarge() : orders.next();
        Object bean = beans.getBean(component());
        return switch (this) {
            case PLACE, PLACE_LARGE -> () -> ((Shop) bean).place(order.id(), order);
            case CHECKOUT -> () -> ((Shop) bean).checkout(order.id(), order, null);
            case SAVE, SAVE_LARGE -> () -> ((Drafts) bean).save(order);
            case SAVE_KOTLIN -> kotlinCall(bean, order);
            case SAVE_MUTABLE -> {
                MutableOrder mutable = MutableOrder.of(order);
                yield () -> ((Drafts) bean).saveInHeap(mutable);
            }
        };
    }

    @SuppressWarnings("unchecked")
    private static Runnable kotlinCall(Object kotlinSaves, Order order) {
        return ((Function<Order, Runnable>) kotlinSaves).apply(order);
    }
}
