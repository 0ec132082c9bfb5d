package io.raftify.replication.outcome;

import com.google.protobuf.ByteString;
import io.raftify.node.RaftException;
import io.raftify.replication.RemoteCommandException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.model.BeanCatalog;
import io.raftify.replication.model.ResultForm;
import io.raftify.replication.wire.BusinessException;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the exception a command threw, and tells its caller. */
public final class BusinessExceptions {

    /** A message travels in a frame of bounded size, and is for people. */
    private static final int LONGEST_MESSAGE = 8_192;

    private static final int REPLACEMENT = 0xfffd;

    private BusinessExceptions() {}

    /** Also of what is no {@link Exception}: its caller is told what it was. */
    public static BusinessException write(Throwable thrown) {
        return write(thrown, Integer.MAX_VALUE);
    }

    /** As every member writes it at this format level. */
    public static BusinessException write(Throwable thrown, int formatLevel) {
        BusinessException.Builder builder = writeAlone(thrown, formatLevel);
        Throwable cause = thrown instanceof LinkageError ? null : Breakdown.cause(thrown);
        return cause != null && cause != thrown
                ? builder.setCause(writeAlone(cause, formatLevel)).build()
                : builder.build();
    }

    /** Also names what the fields lose, for an exception that the method threw. */
    public static BusinessException write(Throwable thrown, int formatLevel, ReplicatedMethod method) {
        BusinessException written = write(thrown, formatLevel);
        ExceptionFields.reportLosses(thrown, written.getFieldsMap(), InexactValues.of(method.beanClass()));
        Throwable cause = written.hasCause() ? Breakdown.cause(thrown) : null;
        if (cause != null && typeName(cause).equals(written.getCause().getType())) {
            ExceptionFields.reportLosses(
                    cause, written.getCause().getFieldsMap(), InexactValues.of(method.beanClass()));
        }
        return written;
    }

    private static BusinessException.Builder writeAlone(Throwable thrown, int formatLevel) {
        BusinessException.Builder builder = BusinessException.newBuilder().setType(typeName(thrown));
        String message = message(thrown);
        if (message != null) {
            String shortened = shorten(message);
            String readable = readable(shortened);
            builder.setMessage(readable);
            if (!readable.equals(shortened)) {
                builder.setMessageUtf16(ByteString.copyFrom(utf16(shortened)));
            }
        }
        return thrown instanceof Exception ? builder.putAllFields(ExceptionFields.write(thrown, formatLevel)) : builder;
    }

    /**
     * The type that outcomes store and remote callers see.
     *
     * <p>A class that cannot be initialised is one error at the first use and another one at the next, and members may be at
     * different uses of it, some after a restart; they must come to the same outcome.
     */
    public static String typeName(Throwable thrown) {
        if (thrown instanceof UnencodableResultException) {
            return UnencodableResultException.STORED_NAME;
        }
        return (thrown instanceof NoClassDefFoundError ? ExceptionInInitializerError.class : thrown.getClass())
                .getName();
    }

    private static @Nullable String message(Throwable thrown) {
        return thrown instanceof LinkageError
                ? "A class that the command needs cannot be initialised. The logs of the members say which."
                : Breakdown.message(thrown);
    }

    private static String shorten(String message) {
        if (message.length() <= LONGEST_MESSAGE) {
            return message;
        }
        boolean withinPair =
                Character.isSurrogatePair(message.charAt(LONGEST_MESSAGE - 1), message.charAt(LONGEST_MESSAGE));
        return message.substring(0, withinPair ? LONGEST_MESSAGE - 1 : LONGEST_MESSAGE) + "…";
    }

    /** Left to protobuf, half of a surrogate pair would become a question mark, and a warning in every member's log. */
    private static String readable(String message) {
        StringBuilder readable = new StringBuilder(message.length());
        message.codePoints()
                .map(point -> Character.getType(point) == Character.SURROGATE ? REPLACEMENT : point)
                .forEach(readable::appendCodePoint);
        return readable.toString();
    }

    private static byte[] utf16(String message) {
        ByteBuffer bytes = ByteBuffer.allocate(message.length() * Character.BYTES);
        bytes.asCharBuffer().put(message);
        return bytes.array();
    }

    private static @Nullable String message(BusinessException written) {
        if (written.hasMessageUtf16()) {
            return written.getMessageUtf16()
                    .asReadOnlyByteBuffer()
                    .asCharBuffer()
                    .toString();
        }
        return written.hasMessage() ? written.getMessage() : null;
    }

    /**
     * What the caller on this member gets.
     *
     * @param thrown what this member's own bean threw in that call; null if it is not at hand
     */
    static Exception tell(ReplicatedMethod method, BusinessException written, @Nullable Throwable thrown) {
        if (thrown instanceof Exception itself && isTold(itself.getClass()) && isDeclared(method, itself.getClass())) {
            return traced(itself, itself);
        }
        Exception rebuilt = rebuild(method, written);
        return thrown != null ? traced(rebuilt, thrown) : rebuilt;
    }

    /** Its trace leads from where the command threw to where it was called, as if there were no other thread in between. */
    private static Exception traced(Exception told, Throwable thrown) {
        if (KotlinTypes.isObject(told.getClass())) {
            // All callers share it, and its trace would grow with each call.
            return told;
        }
        StackTraceElement[] there = thrown.getStackTrace();
        int called = 0;
        while (called < there.length && !there[called].getClassName().equals(BeanCatalog.Target.class.getName())) {
            called++;
        }
        boolean elsewhere = called == there.length;
        if (told != thrown || !elsewhere) {
            Stream<StackTraceElement> bean = Arrays.stream(there).limit(called + 1L);
            Stream<StackTraceElement> caller = Arrays.stream(new Throwable().getStackTrace());
            told.setStackTrace(Stream.concat(bean, caller).toArray(StackTraceElement[]::new));
        }
        return told;
    }

    /**
     * An exception equal to the one that was thrown, or a {@link RemoteCommandException} where that is impossible. Nothing
     * but an exception class is ever loaded into life by what another member sent.
     */
    public static Exception rebuild(ReplicatedMethod method, BusinessException written) {
        Throwable cause = written.hasCause() ? rebuildAlone(method, written.getCause(), null) : null;
        Exception rebuilt = rebuildAlone(method, written, cause);
        return isDeclared(method, rebuilt.getClass()) ? rebuilt : inWords(method, written, cause);
    }

    private static Exception rebuildAlone(
            ReplicatedMethod method, BusinessException written, @Nullable Throwable cause) {
        Class<? extends Exception> type = exceptionType(method, written.getType());
        Exception equal =
                type == null ? null : ExceptionFields.create(type, message(written), cause, written.getFieldsMap());
        return equal != null ? equal : inWords(method, written, cause);
    }

    private static RemoteCommandException inWords(
            ReplicatedMethod method, BusinessException written, @Nullable Throwable cause) {
        return new RemoteCommandException(method.command(), written.getType(), message(written), cause);
    }

    private static @Nullable Class<? extends Exception> exceptionType(ReplicatedMethod method, String name) {
        if (name.equals(UnencodableResultException.STORED_NAME)) {
            return UnencodableResultException.class;
        }
        Class<?> type;
        try {
            // Not initialised: no code of the class runs before it is known to be an exception.
            type = Class.forName(name, false, method.beanClass().getClassLoader());
        } catch (ClassNotFoundException | LinkageError unknownHere) {
            return null;
        }
        boolean usable = Exception.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers());
        return usable && isTold(type) ? type.asSubclass(Exception.class) : null;
    }

    /** The others speak of the call's fate; a bean that throws one must not be taken for the member. */
    private static boolean isTold(Class<?> type) {
        return !RaftException.class.isAssignableFrom(type);
    }

    /** A checked exception the method does not declare would surprise every caller's catch clauses. A promise has none, and Kotlin declares none. */
    private static boolean isDeclared(ReplicatedMethod method, Class<?> type) {
        return RuntimeException.class.isAssignableFrom(type)
                || KotlinTypes.isKotlin(method.method().getDeclaringClass())
                || ResultForm.isPromise(method.method().getReturnType())
                || Arrays.stream(method.method().getExceptionTypes()).anyMatch(each -> each.isAssignableFrom(type));
    }
}
