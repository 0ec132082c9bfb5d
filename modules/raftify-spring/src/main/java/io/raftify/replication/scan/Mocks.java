package io.raftify.replication.scan;

import org.mockito.MockingDetails;
import org.mockito.Mockito;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Knows the mocks that a test put in the place of beans. They are what the test makes of them and have nothing to replicate, though
 * their class may be the bean's own.
 */
public final class Mocks {

    private static final Logger log = LoggerFactory.getLogger(Mocks.class);

    private static final boolean POSSIBLE =
            ClassUtils.isPresent("org.mockito.Mockito", Mocks.class.getClassLoader()) && isUsable();

    private Mocks() {}

    /** A spy is none: it has the bean's state and does what the bean does. */
    public static boolean isMock(Object object) {
        if (!POSSIBLE) {
            return false;
        }
        MockingDetails details = Mockito.mockingDetails(object);
        return details.isMock() && !details.isSpy();
    }

    /** Creates a mock of another type, which answers as this mock answers a call without a stub. */
    static <T> T withDefaultAnswerOf(Object mock, Class<T> type) {
        return Mockito.mock(
                type, Mockito.mockingDetails(mock).getMockCreationSettings().getDefaultAnswer());
    }

    private static boolean isUsable() {
        try {
            return !Mockito.mockingDetails("no mock").isMock();
        } catch (RuntimeException | LinkageError unusable) {
            log.debug("Mockito is there but cannot be used, so there are no mocks", unusable);
            return false;
        }
    }
}
