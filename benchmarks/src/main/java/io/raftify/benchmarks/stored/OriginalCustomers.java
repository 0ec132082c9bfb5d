package io.raftify.benchmarks.stored;

import org.springframework.stereotype.Component;

/** The version that stores the rows. */
@Component("customers")
class OriginalCustomers extends Customers<Customers.Customer> {

    @Override
    Customer rowOf(Customer customer) {
        return customer;
    }
}
