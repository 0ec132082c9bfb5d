package io.raftify.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Writes control characters as JSON escapes, so that text from a server or a file cannot control the terminal. */
final class Terminal extends Writer {

    private final Writer target;
    private final CharsetEncoder encoder;

    private Terminal(Writer target, Charset charset) {
        this.target = target;
        this.encoder = charset.newEncoder();
    }

    static PrintWriter of(Writer target) {
        return of(target, StandardCharsets.UTF_8);
    }

    /** Also escapes the characters that the charset would replace with a question mark. */
    static PrintWriter of(Writer target, Charset charset) {
        return new PrintWriter(new Terminal(target, charset), true);
    }

    /** Escapes line breaks and tabs too. */
    static String singleLine(String text) {
        return escape(text, Terminal::isControl);
    }

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
        String text = new String(characters, offset, length).replace("\r\n", "\n");
        target.write(escape(text, this::isUnprintable).replace("\n", System.lineSeparator()));
    }

    private boolean isUnprintable(int character) {
        return (isControl(character) && character != '\n' && character != '\t')
                || (character > 127 && !encoder.canEncode(Character.toString(character)));
    }

    /** Includes the Unicode line separators and the characters that reorder text. */
    private static boolean isControl(int character) {
        return Character.isISOControl(character)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069);
    }

    private static String escape(String text, IntPredicate unprintable) {
        StringBuilder result = new StringBuilder(text.length());
        text.codePoints().forEach(character -> {
            if (unprintable.test(character)) {
                for (char unit : Character.toChars(character)) {
                    result.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            } else {
                result.appendCodePoint(character);
            }
        });
        return result.toString();
    }

    @Override
    public void flush() throws IOException {
        target.flush();
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
