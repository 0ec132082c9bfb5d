package jakarta.shop;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.jspecify.annotations.NullMarked;

/** A bean whose package begins like those of Jakarta EE. */
@NullMarked
public class PlatformNamedTill {

    public record Sale(long cents) {}

    @ReplicatedState
    private Sale last = new Sale(0);

    @ReplicatedCommand(value = "till.sell", atomic = true)
    public Sale sell(Sale sale) {
        Sale previous = last;
        last = sale;
        return previous;
    }

    public static class SelfInvoking extends PlatformNamedTill {

        public void sellOne() {
            sell(new Sale(1));
        }
    }
}
