package io.raftify.docs.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.test.ReplicatedBeanTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** Passes a real proxy of Hibernate to a command. A reference needs no database. */
@Tag("extended")
@ReplicatedBeanTest(beans = LazyReferenceTests.Visits.class)
class LazyReferenceTests {

    @Entity
    static class Customer {
        @Id
        long id;
    }

    record Visit(Customer customer) {}

    static class Visits {

        @ReplicatedState
        private long sum;

        @ReplicatedCommand("visits.add")
        public long add(Customer customer) {
            sum += customer.id;
            return sum;
        }

        @ReplicatedCommand("visits.add-visit")
        public long addVisit(Visit visit) {
            sum += visit.customer().id;
            return sum;
        }
    }

    @Autowired
    Visits visits;

    @Test
    void errorSaysToPassTheIdOrARecord() {
        PersistenceConfiguration unit = new PersistenceConfiguration("customers")
                .managedClass(Customer.class)
                .property("hibernate.boot.allow_jdbc_metadata_access", false)
                .property("jakarta.persistence.database-product-name", "PostgreSQL");
        try (EntityManagerFactory factory = unit.createEntityManagerFactory();
                EntityManager entities = factory.createEntityManager()) {
            Customer lazy = entities.getReference(Customer.class, 7L);

            assertThatException()
                    .isThrownBy(() -> visits.add(lazy))
                    .withMessageContaining("pass the entity's id, or a record")
                    .withMessageNotContaining("declare the subclass");
            assertThatException()
                    .isThrownBy(() -> visits.addVisit(new Visit(lazy)))
                    .withMessageContaining("pass the entity's id, or a record");
        }
        Customer loaded = new Customer();
        loaded.id = 7;
        assertThat(visits.add(loaded)).isEqualTo(7);
    }
}
