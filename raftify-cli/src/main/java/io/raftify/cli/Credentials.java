package io.raftify.cli;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Builds the Authorization header. Messages never contain the secret. */
final class Credentials {

    private Credentials() {}

    /** A token takes precedence. A blank value counts as absent. */
    static @Nullable String header(@Nullable String token, @Nullable String user) {
        if (token != null && !token.isBlank()) {
            String bare = ArgumentTypes.unquote(token).replaceFirst("(?i)^Bearer +", "");
            if (!bare.chars().allMatch(character -> character >= ' ' && character <= '~')) {
                throw new Failure(
                        CommandLine.ExitCode.USAGE,
                        "--token (or RAFTIFY_TOKEN) contains a line break or another character that is not printable ASCII. Copy it again, as one line.");
            }
            return "Bearer " + bare;
        }
        if (user == null || user.isBlank()) {
            return null;
        }
        // A password may end with a space, but not with the line ending of the file that it came from.
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString(user.replaceFirst("[\\r\\n]+$", "").getBytes(StandardCharsets.UTF_8));
    }
}
