package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The start names what else a model from JPA loses, and still succeeds. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class JpaAdviceTests {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static final String REPOSITORIES = """
            public abstract static class Rows<T> {
                @ReplicatedState final List<T> rows = new ArrayList<>();
                /* mark */ @ReplicatedCommand("{bean}.save") public void save(T entity) { rows.add(entity); }
            }
            public static class Authors extends Rows<Author> {}
            public static class Books extends Rows<Book> {}
            """;

    private static final String UNMAPPED = """
            static class Author { long id; }
            static class Book { long id; List<Chapter> chapters; Optional<Author> editor; }
            static class Chapter { Book book; Author guest; }
            """;

    /** The log of a strict start, which must succeed. */
    private String start(String members, CapturedOutput output, boolean advised) throws IOException {
        CompiledApp app = new CompiledApp(directory, members.replace("@#", "@jakarta.persistence."));
        ReplicationTestSupport.checking(DeterminismCheck.STRICT, app.context("Authors", "Books"))
                .run(context -> assertThat(
                                context.getBean(RaftNode.class).warnings().containsKey("jpa"))
                        .isEqualTo(advised));
        return output.getAll();
    }

    @Test
    void eachAnnotationThatLosesItsBehaviorIsNamedOnce(CapturedOutput output) throws IOException {
        String log = start(REPOSITORIES + """
                @#MappedSuperclass static class Base { @#Id @#GeneratedValue Long id; @#PrePersist void stamp() {} }
                @#Entity static class Author extends Base {
                    @#Column(name = "full_name", length = 80) String name;
                    @#Transient int getRank() { return 1; }
                }
                @#Entity static class Book extends Base {
                    @#ManyToOne(cascade = jakarta.persistence.CascadeType.ALL) Author author;
                    @#Column(nullable = false) String title;
                    @#ElementCollection @#OrderBy List<String> tags;
                }
                """, output, true);

        assertThat(log)
                .containsSubsequence(
                        "Book.author refers to an entity",
                        "no foreign key",
                        "migration script",
                        "Base.id has a generated value",
                        "Base.stamp() has a lifecycle callback",
                        "Book.author has a cascade",
                        "Book.tags is sorted",
                        "Book.title has a not-null constraint")
                .containsOnlyOnce("Base.id")
                .doesNotContain("Author.name", "getRank");
    }

    @Test
    void aSharedIdIsNoGeneratedValue(CapturedOutput output) throws IOException {
        assertThat(start(REPOSITORIES + """
                @#Entity static class Author { @#Id long id; @#OneToOne Profile profile; }
                @#Entity static class Profile { @#Id long id; @#MapsId @#OneToOne Author author; }
                @#Entity static class Book { @#Id long id; }
                """, output, true))
                .contains("Profile.author has @MapsId")
                .doesNotContain("has a generated value");
    }

    @Test
    void aReferenceNeedsNoAnnotationAndAPartMayReferToItsOwnRoot(CapturedOutput output) throws IOException {
        assertThat(start(REPOSITORIES + UNMAPPED, output, true))
                .contains("Book.editor refers to an entity", "also Chapter.guest")
                .contains("that the entity exists", "nothing refers to it")
                .doesNotContain("foreign key", "migration script")
                .doesNotContain("Chapter.book", "Book.chapters");
    }

    @Test
    void aReviewedSaveSuppressesTheReferences(CapturedOutput output) throws IOException {
        String mark = "@Deterministic(value = \"only adds\", ignore = Deterministic.Kind.REFERENCES)";

        assertThat(start(REPOSITORIES.replace("/* mark */", mark) + UNMAPPED, output, false))
                .doesNotContain("WARN");
    }

    @Test
    void aggregatesThatReferByIdGetNoAdvice(CapturedOutput output) throws IOException {
        assertThat(start(REPOSITORIES + """
                @#Entity static class Author { @#Id long id; @#Column(name = "full_name") String name; }
                @#Entity static class Book { @#Id long id; long authorId; }
                """, output, false)).doesNotContain("WARN");
    }
}
