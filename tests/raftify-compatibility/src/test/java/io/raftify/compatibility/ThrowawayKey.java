package io.raftify.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A new OpenPGP key in a keyring of its own. */
record ThrowawayKey(Path home) {

    static ThrowawayKey generate(Path home, String userId, String passphrase) throws IOException, InterruptedException {
        Files.createDirectory(home, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ThrowawayKey key = new ThrowawayKey(home);
        try {
            Workspace.run(
                    "gpg",
                    key.gpg("--passphrase", passphrase, "--quick-generate-key", userId, "ed25519", "sign", "1d"));
            Workspace.run(
                    "gpg",
                    key.gpg("--passphrase", passphrase, "--armor", "--output", "private.asc", "--export-secret-keys"));
        } finally {
            Workspace.run("gpgconf", home, List.of("gpgconf", "--homedir", home.toString(), "--kill", "all"));
        }
        return key;
    }

    String privateKey() throws IOException {
        return Files.readString(home.resolve("private.asc"));
    }

    /** Whether the {@code .asc} file beside a file is this key's signature of it. */
    boolean hasSigned(Path file) throws IOException, InterruptedException {
        return Jvm.succeeds(gpg("--no-autostart", "--verify", file + ".asc", file.toString()), Workspace.newLog("gpg"));
    }

    private ProcessBuilder gpg(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("gpg", "--homedir", home.toString(), "--batch", "--pinentry-mode", "loopback"));
        command.addAll(List.of(arguments));
        return Workspace.process(home, command);
    }
}
