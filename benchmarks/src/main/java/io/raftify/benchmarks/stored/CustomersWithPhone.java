package io.raftify.benchmarks.stored;

import org.springframework.stereotype.Component;

/** The version that converts the rows at its start. */
@Component("customers")
class CustomersWithPhone extends Customers<Customers.CustomerWithPhone> {

    @Override
    CustomerWithPhone rowOf(Customer customer) {
        return new CustomerWithPhone(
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
