package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ProposalTooLargeException;
import io.raftify.node.RaftNode;
import io.raftify.replication.BulkImport;
import java.time.DayOfWeek;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** An argument that has both a tree and a graph counts once toward the size limit. */
@NullMarked
@Tag("extended")
@ReplicatedBeanTest(LargeArgumentsTests.Album.class)
class LargeArgumentsTests {

    @Test
    void anArgumentThatFitsOnceArrivesAsASmallOneDoes(@Autowired Album album, @Autowired RaftNode node) {
        assertThat(album.add("small", photo(6))).isEqualTo("1: 6 [MONDAY, FRIDAY] null");
        assertThat(album.add("large", photo(600_000))).isEqualTo("2: 600000 [MONDAY, FRIDAY] null");
        assertThat(album.add("large", photo(600_000))).as("the retry").startsWith("2:");
        assertThat(node.warnings().get("inexactValues")).contains("an upcaster cannot edit");
    }

    @Test
    void anImportSplitsItsBatchInsteadOfDroppingTheTree(@Autowired Album album) {
        BulkImport.Batch<Photo> two = new BulkImport.Batch<>("job", 0, List.of(photo(300_000), photo(300_000)), true);
        BulkImport.Batch<Photo> one = new BulkImport.Batch<>("job", 0, List.of(photo(600_000)), true);

        assertThatThrownBy(() -> album.load(two)).isInstanceOf(ProposalTooLargeException.class);
        assertThat(album.load(one)).isOne();
    }

    @Test
    void anArgumentThatDoesNotFitOnceIsRejected(@Autowired Album album) {
        assertThatThrownBy(() -> album.add("huge", photo(1_100_000))).isInstanceOf(ProposalTooLargeException.class);
    }

    static Photo photo(int size) {
        Photo photo = new Photo();
        photo.bytes = new byte[size];
        photo.password = "secret";
        return photo;
    }

    static class Photo {
        Set<DayOfWeek> shownOn = EnumSet.of(DayOfWeek.FRIDAY);
        byte[] bytes = {};
        transient @Nullable String password;
    }

    static class Album {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("album.load")
        public int load(BulkImport.Batch<Photo> batch) {
            return batch.items().size();
        }

        @ReplicatedCommand("album.add")
        public String add(@IdempotencyKey String key, Photo photo) {
            photo.shownOn.add(DayOfWeek.MONDAY);
            return ++count + ": " + photo.bytes.length + " " + photo.shownOn + " " + photo.password;
        }
    }
}
