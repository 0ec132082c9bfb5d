package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.MutablePropertyValues;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.validation.DataBinder;

@NullMarked
@Tag("extended")
@RaftClusterTest(
        classes = EditedResultsTests.Clinic.class,
        timeout = "120s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class EditedResultsTests {

    @Test
    void unsavedEditsOnTwoMembersChangeNoState(RaftCluster cluster) {
        cluster.node("n1").bean(Owners.class).save(1, owner("Madison"));

        for (String member : new String[] {"n2", "n3"}) {
            Owners owners = cluster.node(member).bean(Owners.class);
            new DataBinder(owners.find(1)).bind(new MutablePropertyValues(Map.of("city", "typed on " + member)));
            owners.getOwners().put(3, owner("added on " + member));
        }
        cluster.node("n1").bean(Owners.class).save(2, owner("Monona"));

        cluster.awaitAgreement();
        for (RaftClusterNode node : cluster.nodes()) {
            Owners owners = node.bean(Owners.class);
            assertThat(owners.find(1).getCity()).isEqualTo("Madison");
            assertThat(owners.getOwners()).containsOnlyKeys(1, 2);
        }
    }

    private static Owner owner(String city) {
        Owner owner = new Owner();
        owner.setCity(city);
        return owner;
    }

    public static class Owner {
        private String city = "";

        public String getCity() {
            return city;
        }

        public void setCity(String city) {
            this.city = city;
        }
    }

    @Deterministic(value = "the test edits the result of a getter", ignore = Deterministic.Kind.LOCAL_READ)
    static class Owners {

        @ReplicatedState
        private final Map<Integer, Owner> owners = new TreeMap<>();

        @ReplicatedCommand("owners.save")
        public void save(int id, Owner owner) {
            owners.put(id, owner);
        }

        @ReplicatedQuery
        public Owner find(int id) {
            return owners.get(id);
        }

        public Map<Integer, Owner> getOwners() {
            return owners;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Clinic {

        @Bean
        Owners owners() {
            return new Owners();
        }
    }
}
