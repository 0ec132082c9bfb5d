package io.raftify.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.fuzz.Fuzz;
import io.raftify.internal.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreIdentityTest {

    @TempDir
    Path directory;

    @Test
    void a_file_beside_the_log_says_whose_it_is_or_is_called_damaged() throws Exception {
        StoreIdentity identity = StoreIdentity.drawn("orders", "n1");
        Path file = directory.resolve(DataLayout.IDENTITY);
        identity.match(file);
        byte[] valid = Files.readAllBytes(file);

        Fuzz.target("identity files", valid)
                .oneOf(10)
                .refusingBy(DamagedException.class)
                .run(bytes -> {
                    Files.write(file, bytes);
                    identity.match(file);
                    assertThat(bytes).isEqualTo(valid);
                });
    }
}
