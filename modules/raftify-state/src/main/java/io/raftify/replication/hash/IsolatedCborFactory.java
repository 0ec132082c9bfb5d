package io.raftify.replication.hash;

import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORFactoryBuilder;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Makes parsers of byte arrays whose limits depend neither on earlier input nor on the clock.
 *
 * <p>Jackson shares its table of names between all parsers of a factory, and takes its seed from the clock. These parsers have no such
 * table, and each counts its own {@link NameCollisions}.
 */
final class IsolatedCborFactory extends CBORFactory {

    private static final long serialVersionUID = 1L;

    IsolatedCborFactory(CBORFactoryBuilder settings) {
        super(settings.disable(Feature.CANONICALIZE_PROPERTY_NAMES));
    }

    @Override
    protected CBORParser _createParser(
            ObjectReadContext reading, IOContext context, byte[] bytes, int offset, int length) {
        _streamReadConstraints.validateDocumentLength(length);
        return new TreeParser(
                reading,
                context,
                reading.getStreamReadFeatures(_streamReadFeatures),
                reading.getFormatReadFeatures(_formatReadFeatures),
                _byteSymbolCanonicalizer.makeChildOrPlaceholder(_factoryFeatures),
                bytes,
                offset,
                offset + length);
    }
}
