package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An entity in the state does not start if it relies on JPA for a right answer. */
@NullMarked
@Tag("extended")
class JpaFindingsTests {

    private static final String REPOSITORY = """
            public static class Rows {
                @ReplicatedState final Map<Long, E> rows = new TreeMap<>();
                @ReplicatedCommand("save") public void save(long id, E entity) { rows.put(id, entity); }
            }
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private CompiledApp app(String members, Path... jars) throws IOException {
        return new CompiledApp(
                directory,
                List.of(jars),
                members.replace("@#", "@jakarta.persistence.").replace("DATA.", "org.springframework.data."));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        static class E { @#Version long version; }                                             | E.version has @Version
        static class B { @#Version long version; } static class E extends B {}                 | B.version has @Version
        static class E { long version; @#Version long getVersion() { return version; } }       | E.getVersion() has @Version
        record E(@DATA.annotation.Version long version) {}                                     | E.version has @Version
        @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @DATA.annotation.Version @interface Revision {} static class E { @Revision long n; } | E.n has @Version
        static class E { @#Id long id; @#Column(unique = true) String mail; }                  | E.mail has a unique constraint
        static class P { @#Column(unique = true) String mail; } record E(List<P> parts) {}     | P.mail has a unique constraint
        @#Table(uniqueConstraints = @#UniqueConstraint(columnNames = {"a", "b"})) static class E { @#Id long id; int a; int b; } | E has a unique constraint on a, b
        @#Table(indexes = @#Index(columnList = "a desc", unique = true)) static class E { @#Id long id; int a; } | E has a unique constraint on a
        static class P { int a; } static class E { @#AttributeOverride(name = "a", column = @#Column(unique = true)) P p; } | E.p has a unique constraint
        static class E { @#Id @#Column(unique = true) long shop; @#Id long number; }           | E.shop has a unique constraint
        static class E { @#CollectionTable(uniqueConstraints = @#UniqueConstraint(columnNames = "mail")) Set<String> mails; } | E.mails has a unique constraint on mail
        static class P { long id; } static class E { @#OneToMany(mappedBy = "e") List<P> parts; } | E.parts is the inverse side
        static class E { @#Transient String password; }                                        | E.password has @Transient
        static class E { @DATA.annotation.Transient transient String password; }               | E.password has @Transient
        static class E extends DATA.domain.AbstractAggregateRoot<E> { long id; }               | E has domain events
        static class E { long id; @DATA.domain.DomainEvents List<String> events() { return List.of(); } } | E has domain events
        """)
    void entityIsRefusedOnce(String entity, String finding) throws IOException {
        assertThat(ReplicationTestSupport.findings(app(REPOSITORY + entity).context("Rows")))
                .contains("App.java, " + finding)
                .containsOnlyOnce("[JPA]")
                .doesNotContain("  also ");
    }

    @Test
    void olderPackageAndStoredMapsAreCheckedAndWarnLiftsTheRefusal() throws IOException {
        Path jar = CompiledApp.jar(directory, "Version", """
                package javax.persistence;
                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) public @interface Version {}
                """);
        CompiledApp app = app(
                REPOSITORY.replace("new TreeMap<>()", "StoredMap.create()")
                        + "record E(@javax.persistence.Version long version) {}",
                jar);

        assertThat(ReplicationTestSupport.findings(app.context("Rows"))).contains("E.version has @Version");
        assertThat(ReplicationTestSupport.failure(
                        ReplicationTestSupport.checking(DeterminismCheck.WARN, app.context("Rows"))))
                .isEmpty();
    }

    @Test
    void correctNeighborsHaveNoFinding() throws IOException {
        CompiledApp app = app(REPOSITORY + """
                @#MappedSuperclass static class Base { @#Id @#GeneratedValue @#Column(name = "row_id", unique = true, nullable = false) Long id; }
                @#Entity
                @#Table(uniqueConstraints = @#UniqueConstraint(columnNames = {"ROW_ID", "name"}), indexes = @#Index(columnList = "name"))
                @#TableGenerator(name = "ids", uniqueConstraints = @#UniqueConstraint(columnNames = "sequence"))
                static class E extends Base {
                    @#Transient static final long LIMIT = 1;
                    @#Column(unique = false, length = 80) String name;
                    @#Transient @Derived String shown;
                    @#OneToMany(mappedBy = "e") @Derived List<Part> found;
                    @#OneToMany(cascade = jakarta.persistence.CascadeType.ALL) List<Part> parts;
                    @#CollectionTable(uniqueConstraints = @#UniqueConstraint(columnNames = {"e_id", "role"})) Set<String> roles;
                    Pair pair;
                    Typed typed;
                    Profile profile;
                    @#Transient int getRank() { return 1; }
                    @#PrePersist void stamp() {}
                }
                @#Table(indexes = @#Index(columnList = "part_id", unique = true))
                static class Part { long partId; @#Id @#Column(unique = true) long getPartId() { return partId; } }
                @#Table(uniqueConstraints = @#UniqueConstraint(columnNames = {"a", "b"})) static class Pair { @#Id int a; @#Id int b; }
                static class Profile { @#Id long id; @#MapsId @#OneToOne @#JoinColumn(unique = true) Part part; }
                @#Embeddable record TypedId(@#Column(unique = true) UUID value) {}
                @#Table(uniqueConstraints = @#UniqueConstraint(columnNames = "value")) static class Typed { @#EmbeddedId TypedId id; }
                static class Form { @#Version long version; @#Transient String password; }
                public static class Forms { @ReplicatedState long sent; @ReplicatedCommand("send") public void send(Form form) { sent++; } }
                """);

        assertThat(ReplicationTestSupport.warning(app.context("Rows", "Forms"))).isEmpty();
    }

    private CompiledApp signUp(String field, String command) throws IOException {
        return app("""
                @#Entity static class User { @#Id long id; @#Version long version; String name; %s String password; }
                public static class Names {
                    @ReplicatedState final Map<Long, String> names = new TreeMap<>();
                    %s @ReplicatedCommand("add") public void add(List<User> users) { users.forEach(user -> names.put(user.id, user.name)); }
                }
                """.formatted(field, command));
    }

    @Test
    void transientFieldOfAnArgumentIsRefused() throws IOException {
        CompiledApp app = signUp("@#Transient", "");

        assertThat(ReplicationTestSupport.findings(app.context("Names")))
                .contains("User.password has @Transient", "Names.add() takes User", "in the caller")
                .containsOnlyOnce("[JPA]");
        assertThat(ReplicationTestSupport.warning(app.context("Names"))).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        @#Transient @Derived | ''
        ''                   | ''
        @#Transient          | @Deterministic(value = "always null", ignore = Deterministic.Kind.JPA)
        """)
    void argumentStartsWithEachRemedy(String field, String command) throws IOException {
        assertThat(ReplicationTestSupport.findings(signUp(field, command).context("Names")))
                .isEmpty();
    }

    /** The code that the findings ask for. */
    @Test
    void replacementsStartAndWork() throws IOException {
        CompiledApp app = app("""
                @#Entity static class User { @#Id long id; long version; String mail; @#Transient @Derived String password; }
                @#Entity record Card(@#Id long id, long userId) {}
                record Saved(long id) {}
                public static class Users {
                    @ReplicatedState final Map<Long, User> users = new TreeMap<>();
                    @ReplicatedState final List<Card> cards = new ArrayList<>();
                    @ReplicatedCommand("save") public void save(User user, CommandContext context) {
                        User stored = users.get(user.id);
                        if (stored != null && stored.version != user.version) throw new IllegalStateException("stale");
                        if (users.values().stream().anyMatch(other -> other.id != user.id && other.mail.equals(user.mail))) throw new IllegalStateException("taken");
                        user.version++;
                        users.put(user.id, user);
                        cards.add(new Card(cards.size(), user.id));
                        context.publish(new Saved(user.id));
                    }
                    @ReplicatedQuery public long cardsOf(long id) { return cards.stream().filter(card -> card.userId() == id).count(); }
                }
                static class Forms {
                    static User of(long id, String mail) { User user = new User(); user.id = id; user.mail = mail; user.password = "secret"; return user; }
                    static void save(Users users, long id, String mail) { users.save(of(id, mail), null); }
                }
                """);

        app.run(ReplicationTestSupport.checking(DeterminismCheck.STRICT, app.context("Users")), "Users", member -> {
            save(app, member, 1, "a");

            assertThatThrownBy(() -> save(app, member, 1, "b")).hasMessage("stale");
            assertThatThrownBy(() -> save(app, member, 2, "a")).hasMessage("taken");
            assertThat(member.call("cardsOf", 1L)).isEqualTo(1L);
            assertThat(new String(member.node().writeSnapshot(), StandardCharsets.ISO_8859_1))
                    .doesNotContain("secret");
            assertThat(member.node().entries())
                    .noneMatch(entry -> new String(entry, StandardCharsets.ISO_8859_1).contains("secret"));
        });
    }

    private static void save(CompiledApp app, CompiledApp.Running member, long id, String mail) {
        app.call("Forms", "save", member.bean(), id, mail);
    }
}
