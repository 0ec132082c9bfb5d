package com.example.orders;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.context.event.EventListener;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@Component
public class Listeners {

    private final CountDownLatch plain = new CountDownLatch(3);
    private final CountDownLatch withFallback = new CountDownLatch(3);
    private final CountDownLatch inOwnTransaction = new CountDownLatch(3);

    @ApplicationModuleListener
    void ofModule(Orders.Placed event) {
        System.out.println("The module's listener was called.");
    }

    @TransactionalEventListener(fallbackExecution = true)
    void withFallback(Orders.Placed event) {
        withFallback.countDown();
    }

    /** The warning advises these annotations in place of Modulith's. */
    @Async
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @TransactionalEventListener(fallbackExecution = true)
    void asAdvised(Orders.Placed event) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            inOwnTransaction.countDown();
        }
    }

    @EventListener
    void plain(Orders.Placed event) {
        plain.countDown();
    }

    /** Whether the listeners that wait for no transaction have received three events. */
    public boolean awaitThree() throws InterruptedException {
        return plain.await(1, TimeUnit.MINUTES)
                && withFallback.await(1, TimeUnit.MINUTES)
                && inOwnTransaction.await(1, TimeUnit.MINUTES);
    }
}
