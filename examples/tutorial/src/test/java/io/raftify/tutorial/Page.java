package io.raftify.tutorial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads the code blocks of the tutorial. */
final class Page {

    private static final Path FILE = Path.of("../../docs/tutorial.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)(?:(Create )?`([^`\\s]+)`:\n\n)?```(\\w*)\n(.*?)```");

    /**
     * A fenced code block.
     *
     * @param file the file that the text before the block names, or an empty string
     * @param creates whether the block is a whole file
     */
    record Block(String language, String file, boolean creates, String code) {}

    private Page() {}

    static List<Block> blocks() throws IOException {
        return BLOCK.matcher(read(FILE))
                .results()
                .map(match -> new Block(
                        match.group(3),
                        Objects.requireNonNullElse(match.group(2), ""),
                        match.group(1) != null,
                        match.group(4)))
                .toList();
    }

    static List<Block> blocks(String... languages) throws IOException {
        return blocks().stream()
                .filter(block -> List.of(languages).contains(block.language()))
                .toList();
    }

    /** Reads a file with Unix line endings, however git checked it out. */
    static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }
}
