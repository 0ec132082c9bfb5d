package io.raftify.benchmarks.stored;

import org.springframework.stereotype.Component;

/** The version that only checks the rows at its start. */
@Component("customers")
class CustomersWithAddedPhone extends Customers<Customers.CustomerWithAddedPhone> {

    @Override
    CustomerWithAddedPhone rowOf(Customer customer) {
        return new CustomerWithAddedPhone(
                customer.id(),
                customer.name(),
                customer.email(),
                customer.address(),
                customer.since(),
                customer.balance(),
                customer.orders(),
                customer.tags(),
                null);
    }
}
