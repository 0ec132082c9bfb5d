package io.raftify.replication.encoding.format;

import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORFactoryBuilder;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Makes parsers that have nothing in common: what one of them can read must never depend on what this process read before.
 * Jackson's parsers keep the property names they have read in one table of their factory, and some hundred chosen keys of a
 * map fill it: from then on, nothing with a new name can be read until the process ends.
 */
final class StatelessCborFactory extends CBORFactory {

    private static final long serialVersionUID = 1L;

    StatelessCborFactory(CBORFactoryBuilder settings) {
        super(settings.disable(Feature.CANONICALIZE_PROPERTY_NAMES));
    }

    @Override
    protected CBORParser _createParser(ObjectReadContext reading, IOContext context, InputStream in) {
        return parser(reading, context, in, context.allocReadIOBuffer(), 0, 0);
    }

    @Override
    protected CBORParser _createParser(
            ObjectReadContext reading, IOContext context, byte[] bytes, int offset, int length) {
        return parser(reading, context, null, bytes, offset, offset + length);
    }

    private CBORParser parser(
            ObjectReadContext reading, IOContext context, @Nullable InputStream in, byte[] buffer, int start, int end) {
        return new AnyTextParser(
                reading,
                context,
                reading.getStreamReadFeatures(_streamReadFeatures),
                reading.getFormatReadFeatures(_formatReadFeatures),
                _byteSymbolCanonicalizer.makeChildOrPlaceholder(_factoryFeatures),
                in,
                buffer,
                start,
                end);
    }
}
