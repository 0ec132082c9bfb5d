package io.raftify.tutorial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads the code blocks of the guide. */
final class Guide {

    private static final Path DOCS = Path.of("../../docs");
    private static final Pattern LINK = Pattern.compile("\\]\\(([\\w/-]+\\.md)\\)");
    private static final Pattern BLOCK = Pattern.compile(
            "(?ms)(?:^(Create|Change|Add to the end of the class in) `([^`\\s]+)`[^\n]*:\n\n)?```(\\w*)\n(.*?)```");

    /** The first page that builds the service. */
    static final Path TUTORIAL = DOCS.resolve("tutorial.md");

    /**
     * A fenced code block.
     *
     * @param action the first words of the instruction before the block, or an empty string if the block changes no file
     * @param file the path or the name of the file that the instruction names
     */
    record Block(String action, String file, String language, String code) {}

    private Guide() {}

    /** Returns the pages that the manual's index lists under "Guide", in reading order. */
    static List<Path> pages() throws IOException {
        String index = read(DOCS.resolve("README.md"));
        int start = index.indexOf("## Guide");
        return LINK.matcher(index.substring(start, index.indexOf("\n## ", start)))
                .results()
                .map(link -> DOCS.resolve(link.group(1)))
                .toList();
    }

    static List<Block> blocks(List<Path> pages) throws IOException {
        List<Block> blocks = new ArrayList<>();
        for (Path page : pages) {
            BLOCK.matcher(read(page))
                    .results()
                    .map(match -> new Block(
                            Objects.requireNonNullElse(match.group(1), ""),
                            Objects.requireNonNullElse(match.group(2), ""),
                            match.group(3),
                            match.group(4)))
                    .forEach(blocks::add);
        }
        return blocks;
    }

    /** Reads a file with Unix line endings, however git checked it out. */
    static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }
}
