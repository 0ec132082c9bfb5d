package io.raftify.docs.moving;

import io.raftify.docs.outbox.ShopProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/** What a caller sees of either version. Each method can be repeated, and throws if its outcome is unknown. */
interface Service {

    /** Returns the id of the hold. */
    long hold(String reference, long account, long cents, Duration time);

    /** Returns whether the hold is captured. */
    boolean capture(long id, long payee);

    /** One member of the new version. */
    record Member(ShopProcess process) implements Service {

        @Override
        public long hold(String reference, long account, long cents, Duration time) {
            String hex = HexFormat.of().formatHex(reference.getBytes(StandardCharsets.UTF_8));
            String path = "/hold/" + hex + "/" + account + "/" + cents + "/" + time.toMillis();
            return process.post(path, Map.of(), Long.class);
        }

        @Override
        public boolean capture(long id, long payee) {
            return process.post("/capture/" + id + "/" + payee, Map.of(), Boolean.class);
        }
    }
}
