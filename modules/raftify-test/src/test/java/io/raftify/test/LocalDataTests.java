package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.internal.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** The application has run on this machine, so its {@code raftify.data-dir} holds a member. */
@ReplicatedBeanTest(value = Stock.class, properties = "raftify.data-dir=${local.data}")
@DirtiesContext
@Tag("extended")
class LocalDataTests {

    @TempDir
    static Path data;

    @DynamicPropertySource
    static void leaveAMemberInTheDirectory(DynamicPropertyRegistry properties) throws IOException {
        Files.writeString(data.resolve(DataLayout.IDENTITY), "n1");
        properties.add("local.data", data::toString);
    }

    @Test
    void testMemberStartsEmptyAndLeavesThatDirectoryAlone(@Autowired Stock stock) {
        assertThat(stock.add("pen", 1)).isOne();

        assertThat(data.toFile().list()).containsExactly(DataLayout.IDENTITY);
    }
}
