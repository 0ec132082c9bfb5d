package io.raftify.replication.hash;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;
import tools.jackson.dataformat.cbor.CBORConstants;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Reads every decimal that a release has stored, with any version of Jackson. Internal to raftify.
 *
 * <p>The exponent of a decimal is its negated scale. Up to 3.1.7, Jackson let that negation overflow for the scale
 * {@code Integer.MIN_VALUE}, and later versions reject the result. Both the hash and the value of such a number must stay the same.
 */
public class StoredDecimalParser extends CBORParser {

    /** {@code Integer.MIN_VALUE} in CBOR. */
    private static final byte[] OVERFLOWED_EXPONENT = {0x3a, 0x7f, -1, -1, -1};

    protected StoredDecimalParser(
            ObjectReadContext reading,
            IOContext context,
            int readFeatures,
            int formatFeatures,
            ByteQuadsCanonicalizer names,
            @Nullable InputStream in,
            byte[] buffer,
            int start,
            int end) {
        super(reading, context, readFeatures, formatFeatures, names, in, buffer, start, end, in != null);
    }

    @Override
    protected JsonToken _handleTaggedArray(TagList tags, int length) {
        if (length != 2 || !tags.contains(CBORConstants.TAG_DECIMAL_FRACTION) || !isAtOverflowedExponent()) {
            return super._handleTaggedArray(tags, length);
        }
        _streamReadContext = _streamReadContext.createChildArrayContext(length);
        _streamReadConstraints.validateNestingDepth(_streamReadContext.getNestingDepth());
        _streamReadContext.expectMoreValues();
        _inputPtr += OVERFLOWED_EXPONENT.length;
        if (!_checkNextIsIntInArray("decimal fraction")) {
            throw _constructReadException("A decimal has no digits");
        }
        BigDecimal number = new BigDecimal(getBigIntegerValue(), Integer.MIN_VALUE);
        if (!_checkNextIsEndArray()) {
            throw _constructReadException("A decimal does not end after its digits");
        }
        _numberBigDecimal = number;
        _numTypesValid = NR_BIGDECIMAL;
        return _updateToken(JsonToken.VALUE_NUMBER_FLOAT);
    }

    private boolean isAtOverflowedExponent() {
        if ((_inputPtr >= _inputEnd && !loadMore()) || _inputBuffer[_inputPtr] != OVERFLOWED_EXPONENT[0]) {
            return false;
        }
        int length = OVERFLOWED_EXPONENT.length;
        if (_inputEnd - _inputPtr < length && _inputStream != null) {
            fillBuffer(length);
        }
        int end = Math.min(_inputEnd, _inputPtr + length);
        return Arrays.equals(_inputBuffer, _inputPtr, end, OVERFLOWED_EXPONENT, 0, length);
    }

    /** Jackson's own method loses the unread bytes if they are at the start of the buffer. */
    private void fillBuffer(int length) {
        int unread = _inputEnd - _inputPtr;
        System.arraycopy(_inputBuffer, _inputPtr, _inputBuffer, 0, unread);
        _currInputProcessed += _inputPtr;
        _inputPtr = 0;
        try {
            _inputEnd = unread + _inputStream.readNBytes(_inputBuffer, unread, length - unread);
        } catch (IOException failure) {
            throw _wrapIOFailure(failure);
        }
    }
}
