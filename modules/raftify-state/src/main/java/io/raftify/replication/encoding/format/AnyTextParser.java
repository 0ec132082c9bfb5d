package io.raftify.replication.encoding.format;

import io.raftify.replication.hash.StoredDecimalParser;
import io.raftify.replication.hash.Wtf8;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.DupDetector;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;
import tools.jackson.core.sym.PropertyNameMatcher;
import tools.jackson.dataformat.cbor.CBORReadContext;

/**
 * Reads the values and names that {@link AnyTextGenerator} writes. It decodes text of a definite length itself, because Jackson
 * rejects unpaired surrogates from version 3.3 on. Text in chunks never contains any.
 *
 * <p>The names of properties are {@linkplain PropertyNames shared}. Jackson reads the keys of a map with {@link #nextName()}, which
 * creates each string, because the application would see their identity.
 */
@NullMarked
final class AnyTextParser extends StoredDecimalParser {

    /** The initial bytes of a text of definite length (RFC 8949, appendix B). */
    private static final int EMPTY_TEXT = 0x60;

    private static final int TEXT_WITH_8_BIT_LENGTH = 0x78;
    private static final int TEXT_WITH_64_BIT_LENGTH = 0x7b;

    /** Keeps the root context's count of values from overflowing. */
    private static final int MAX_RESTARTS = 1 << 16;

    /** Replaces Jackson's detection of duplicates; null if that is disabled. */
    private final @Nullable SeenNames seen;

    AnyTextParser(
            ObjectReadContext reading,
            IOContext context,
            int readFeatures,
            int formatFeatures,
            ByteQuadsCanonicalizer noTable,
            @Nullable InputStream in,
            byte[] buffer,
            int start,
            int end) {
        super(reading, context, readFeatures, formatFeatures, noTable, in, buffer, start, end);
        seen = StreamReadFeature.STRICT_DUPLICATE_DETECTION.enabledIn(readFeatures) ? new SeenNames() : null;
        _streamReadContext = CBORReadContext.createRootContext(null);
    }

    /** Starts on another small value. The parser must have been created for an array, and be unused or {@link #canRestart}. */
    void restart(byte[] value) {
        _inputBuffer = value;
        _inputPtr = 0;
        _inputEnd = value.length;
        _sharedString = null;
    }

    /** Whether nothing remains of the last value that could affect the next. */
    boolean canRestart() {
        return !isClosed()
                && _currToken == null
                && !_tokenIncomplete
                && _stringRefs.empty()
                && _streamReadContext.inRoot()
                && _streamReadContext.getCurrentIndex() < MAX_RESTARTS;
    }

    @Override
    public @Nullable JsonToken nextToken() {
        return next(/* sharesName= */ true);
    }

    private @Nullable JsonToken next(boolean sharesName) {
        JsonToken token = isBeforeName() ? readName(sharesName) : super.nextToken();
        if (token == JsonToken.PROPERTY_NAME && seen != null) {
            String name = _streamReadContext.currentName();
            if (!seen.add(_streamReadContext.getNestingDepth(), _streamReadContext.getCurrentIndex(), name)) {
                rejectDuplicate(name);
            }
        }
        return token;
    }

    /** Lets Jackson's detector throw, because its message appears in refusals. */
    private void rejectDuplicate(String name) {
        CBORReadContext detecting = CBORReadContext.createRootContext(DupDetector.rootDetector(this));
        detecting.setCurrentName(name);
        detecting.setCurrentName(name);
    }

    private JsonToken readName(boolean shared) {
        _tokenInputTotal = _currInputProcessed + _inputPtr;
        _numTypesValid = NR_UNKNOWN;
        _binaryValue = null;
        _sharedString = null;
        _tagValues.clear();
        _streamReadContext.expectMoreValues();
        int length = readLength(readByte());
        _streamReadConstraints.validateNameLength(length);
        String known =
                shared && length <= _inputEnd - _inputPtr ? PropertyNames.of(_inputBuffer, _inputPtr, length) : null;
        if (known != null) {
            _inputPtr += length;
        }
        _streamReadContext.setCurrentName(known != null ? known : readText(length));
        return _updateToken(JsonToken.PROPERTY_NAME);
    }

    private boolean isBeforeName() {
        if (!_streamReadContext.inObject() || _currToken == JsonToken.PROPERTY_NAME) {
            return false;
        }
        if (_streamReadContext.hasExpectedLength()
                && _streamReadContext.getEntryCount() >= _streamReadContext.getExpectedLength()) {
            return false;
        }
        if (_tokenIncomplete) {
            _skipIncomplete();
        }
        return (_inputPtr < _inputEnd || loadMore()) && isDefiniteText(_inputBuffer[_inputPtr] & 0xff);
    }

    @Override
    public @Nullable String nextName() {
        return next(/* sharesName= */ false) == JsonToken.PROPERTY_NAME ? currentName() : null;
    }

    @Override
    public boolean nextName(SerializableString expected) {
        return nextToken() == JsonToken.PROPERTY_NAME && expected.getValue().equals(currentName());
    }

    /** The inherited method adds an unexpected name to the table of names, and fails because there is none. */
    @Override
    public int nextNameMatch(PropertyNameMatcher matcher) {
        if (nextToken() == JsonToken.PROPERTY_NAME) {
            return matcher.matchName(currentName());
        }
        return currentToken() == JsonToken.END_OBJECT
                ? PropertyNameMatcher.MATCH_END_OBJECT
                : PropertyNameMatcher.MATCH_ODD_TOKEN;
    }

    @Override
    protected void _finishToken() {
        if (isDefiniteText(_typeByte & 0xff)) {
            _finishTextToken(_typeByte);
        } else {
            super._finishToken();
        }
    }

    @Override
    protected String _finishTextToken(int initial) {
        if (!isDefiniteText(initial & 0xff)) {
            return super._finishTextToken(initial);
        }
        _tokenIncomplete = false;
        _sharedString = null;
        String text = readText(readLength(initial & 0xff));
        _textBuffer.resetWithString(text);
        return text;
    }

    private static boolean isDefiniteText(int initial) {
        return initial >= EMPTY_TEXT && initial <= TEXT_WITH_64_BIT_LENGTH;
    }

    private int readLength(int initial) {
        if (initial < TEXT_WITH_8_BIT_LENGTH) {
            return initial - EMPTY_TEXT;
        }
        long length = 0;
        for (int left = 1 << (initial - TEXT_WITH_8_BIT_LENGTH); left > 0; left--) {
            length = (length << 8) | readByte();
        }
        if (length < 0 || length > Integer.MAX_VALUE) {
            throw _constructReadException("A text is too long");
        }
        return (int) length;
    }

    private int readByte() {
        if (_inputPtr >= _inputEnd) {
            loadMoreGuaranteed();
        }
        return _inputBuffer[_inputPtr++] & 0xff;
    }

    private String readText(int length) {
        if (length <= _inputEnd - _inputPtr) {
            _inputPtr += length;
            return decode(_inputBuffer, _inputPtr - length, _inputPtr);
        }
        // Grows with the input, because the length may be corrupt.
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (bytes.size() < length) {
            if (_inputPtr >= _inputEnd) {
                loadMoreGuaranteed();
            }
            int count = Math.min(length - bytes.size(), _inputEnd - _inputPtr);
            bytes.write(_inputBuffer, _inputPtr, count);
            _inputPtr += count;
        }
        return decode(bytes.toByteArray(), 0, length);
    }

    private String decode(byte[] bytes, int start, int end) {
        String text = Wtf8.decode(bytes, start, end);
        if (text == null) {
            throw _constructReadException("A text is not valid UTF-8");
        }
        return text;
    }
}
