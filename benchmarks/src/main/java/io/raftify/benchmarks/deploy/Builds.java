package io.raftify.benchmarks.deploy;

import org.springframework.stereotype.Component;

/** Five builds of one bean. Spring would register all of them if they were nested in their superclass. */
final class Builds {

    private Builds() {}

    @Component("accounts")
    static class Original extends Payments {

        @Override
        protected int fee(int amount) {
            return amount > 50 ? 1 : 0;
        }
    }

    /** Other code with the same results. */
    @Component("accounts")
    static class Refactored extends Payments {

        @Override
        protected int fee(int amount) {
            return Math.min(1, amount / 51);
        }
    }

    /** Has the same results too. A row with its own build leaves the next row something to deploy. */
    @Component("accounts")
    static class Rewritten extends Payments {

        @Override
        protected int fee(int amount) {
            return amount <= 50 ? 0 : 1;
        }
    }

    /** Half of the payments have another result and write another row. */
    @Component("accounts")
    static class Edited extends Payments {

        @Override
        protected int fee(int amount) {
            return amount > 50 ? 2 : 0;
        }
    }

    /** Changes the same payments as {@link Edited}, for a row of its own. */
    @Component("accounts")
    static class Raised extends Payments {

        @Override
        protected int fee(int amount) {
            return amount > 50 ? 3 : 0;
        }
    }
}
