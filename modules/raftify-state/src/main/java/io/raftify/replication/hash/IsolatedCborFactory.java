package io.raftify.replication.hash;

import java.lang.reflect.Method;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.sym.ByteQuadsCanonicalizer;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORFactoryBuilder;
import tools.jackson.dataformat.cbor.CBORParser;

/**
 * Makes parsers of byte arrays whose limits depend neither on earlier input nor on the clock.
 *
 * <p>Jackson's parser fails when too many names collide in its table, as thousands of paths with one prefix can. A {@link TreeHash} of such a value is the
 * hash of its bytes, and releases have stored it, so the limit must stay. But Jackson shares the table between all parsers of a factory,
 * and takes its seed from the clock. Here, each value gets a table of its own with a fixed seed.
 */
final class IsolatedCborFactory extends CBORFactory {

    static final int SEED = 1;

    private static final long serialVersionUID = 1L;

    private static final Method CREATE_SEEDED_TABLE = findCreateSeededTable();

    IsolatedCborFactory(CBORFactoryBuilder settings) {
        super(settings);
    }

    @Override
    protected CBORParser _createParser(
            ObjectReadContext reading, IOContext context, byte[] bytes, int offset, int length) {
        _streamReadConstraints.validateDocumentLength(length);
        return new StoredDecimalParser(
                reading,
                context,
                reading.getStreamReadFeatures(_streamReadFeatures),
                reading.getFormatReadFeatures(_formatReadFeatures),
                newTable().makeChild(_factoryFeatures),
                /* in= */ null,
                bytes,
                offset,
                offset + length);
    }

    static ByteQuadsCanonicalizer newTable() {
        try {
            return (ByteQuadsCanonicalizer) CREATE_SEEDED_TABLE.invoke(null, SEED);
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("Jackson could not create a table of names.", failure);
        }
    }

    /** The method is protected, and its class has no constructor for a subclass. */
    private static Method findCreateSeededTable() {
        try {
            Method method = ByteQuadsCanonicalizer.class.getDeclaredMethod("createRoot", int.class);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException missing) {
            throw new LinkageError(
                    "raftify cannot hash results, because this version of jackson-core has no table of names with a fixed seed."
                            + " Use the version of Jackson that Spring Boot manages.",
                    missing);
        }
    }
}
