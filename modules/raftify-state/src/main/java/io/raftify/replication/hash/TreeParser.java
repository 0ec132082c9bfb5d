package io.raftify.replication.hash;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;

/**
 * Accepts the stored values that Jackson 3.1.8 accepts, with any version of Jackson. A rejected value has another {@link TreeHash}.
 *
 * <p>Jackson 3.3 rejects unpaired surrogates and has other {@link NameCollisions}. Jackson 3.0 does not limit the length of a name. The
 * caller must read each value before it asks for the next token.
 */
final class TreeParser extends StoredDecimalParser {

    /** The initial bytes of a text of definite length (RFC 8949, appendix B). A stored text in chunks has no unpaired surrogate. */
    private static final int EMPTY_TEXT = 0x60;

    private static final int TEXT_WITH_8_BIT_LENGTH = 0x78;
    private static final int TEXT_WITH_32_BIT_LENGTH = 0x7a;

    private static final int MAX_BYTES_PER_CHAR = 3;

    /** The bytes of a text in the input. */
    private record Range(int start, int end) {}

    private final NameCollisions names = new NameCollisions();

    TreeParser(
            ObjectReadContext reading,
            IOContext context,
            int readFeatures,
            int formatFeatures,
            ByteQuadsCanonicalizer noTable,
            byte[] buffer,
            int start,
            int end) {
        super(reading, context, readFeatures, formatFeatures, noTable, /* in= */ null, buffer, start, end);
    }

    @Override
    public @Nullable JsonToken nextToken() {
        JsonToken token = isBeforeName() ? readName() : super.nextToken();
        if (token == JsonToken.PROPERTY_NAME
                && currentName().length() > _streamReadConstraints.getMaxNameLength() / MAX_BYTES_PER_CHAR) {
            _streamReadConstraints.validateNameLength(Wtf8.lengthOf(currentName()));
        }
        return token;
    }

    private @Nullable JsonToken readName() {
        Range range = textAt(_inputBuffer[_inputPtr] & 0xff, _inputPtr + 1);
        if (range != null && !names.add(_inputBuffer, range.start(), range.end())) {
            throw _constructReadException("Too many names collide");
        }
        String name = readIfItHasASurrogate(range);
        if (name == null) {
            return super.nextToken();
        }
        _streamReadContext.expectMoreValues();
        _streamReadContext.setCurrentName(name);
        return _updateToken(JsonToken.PROPERTY_NAME);
    }

    @Override
    protected String _finishTextToken(int initial) {
        String text = readIfItHasASurrogate(textAt(initial & 0xff, _inputPtr));
        if (text == null) {
            return super._finishTextToken(initial);
        }
        _tokenIncomplete = false;
        _sharedString = null;
        _textBuffer.resetWithString(text);
        return text;
    }

    private boolean isBeforeName() {
        boolean isComplete = _streamReadContext.hasExpectedLength()
                && _streamReadContext.getEntryCount() >= _streamReadContext.getExpectedLength();
        return _streamReadContext.inObject()
                && !isComplete
                && _currToken != JsonToken.PROPERTY_NAME
                && _inputPtr < _inputEnd;
    }

    /** Returns null unless the item is a complete text of definite length. The position is the one after the initial byte. */
    private @Nullable Range textAt(int initial, int position) {
        if (initial < EMPTY_TEXT || initial > TEXT_WITH_32_BIT_LENGTH) {
            return null;
        }
        boolean isShort = initial < TEXT_WITH_8_BIT_LENGTH;
        int start = isShort ? position : position + (1 << (initial - TEXT_WITH_8_BIT_LENGTH));
        if (start > _inputEnd) {
            return null;
        }
        int length = isShort ? initial - EMPTY_TEXT : 0;
        for (int at = position; at < start; at++) {
            length = (length << Byte.SIZE) | (_inputBuffer[at] & 0xff);
        }
        return length < 0 || length > _inputEnd - start ? null : new Range(start, start + length);
    }

    /** Returns null for any other input, which is left to Jackson. */
    private @Nullable String readIfItHasASurrogate(@Nullable Range range) {
        if (range == null || !Wtf8.hasSurrogate(_inputBuffer, range.start(), range.end())) {
            return null;
        }
        String text = Wtf8.decode(_inputBuffer, range.start(), range.end());
        if (text != null) {
            _inputPtr = range.end();
        }
        return text;
    }
}
