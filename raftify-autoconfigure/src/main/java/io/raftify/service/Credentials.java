package io.raftify.service;

import io.grpc.Context;
import java.util.concurrent.Executor;

/** The gRPC context and the Spring Security authentication of a call, for use on other threads. */
record Credentials(Context grpc, Executor security) {

    static Credentials current() {
        return new Credentials(Context.current(), BeanService.SECURED ? SecurityStatus.capture() : Runnable::run);
    }

    void run(Runnable task) {
        grpc.run(() -> security.execute(task));
    }
}
