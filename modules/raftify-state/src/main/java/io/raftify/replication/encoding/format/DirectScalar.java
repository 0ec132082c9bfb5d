package io.raftify.replication.encoding.format;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The direct forms of the values without parts. Each uses the same factory as Jackson, because a command can see which objects are shared. */
@NullMarked
enum DirectScalar implements DirectForm {
    BOOLEAN(Boolean.class),
    INT(Integer.class),
    LONG(Long.class),
    STRING(String.class),
    BIG_DECIMAL(BigDecimal.class),
    ID(UUID.class),
    INSTANT(Instant.class),
    DATE(LocalDate.class),
    DATE_TIME(LocalDateTime.class);

    /** Far within the {@link ArgumentBounds}, which some formats of state apply. */
    private static final int MAX_SCALE = 100;

    private static final int DECIMAL_PARTS = 2;
    private static final int UUID_BYTES = 16;

    private final Class<?> type;

    DirectScalar(Class<?> type) {
        this.type = type;
    }

    static @Nullable DirectScalar of(Class<?> declared) {
        for (DirectScalar scalar : values()) {
            if (scalar.type == ClassUtils.resolvePrimitiveIfNecessary(declared)) {
                return scalar;
            }
        }
        return null;
    }

    @Override
    public void write(Object value, DirectOutput out) throws UnusualException {
        DirectForm.expect(value.getClass() == type);
        switch (this) {
            case BOOLEAN -> out.put((Boolean) value ? TRUE : FALSE);
            case INT -> out.integer(((Integer) value).longValue());
            case LONG -> out.integer((Long) value);
            case STRING, DATE -> out.text(value.toString());
            case BIG_DECIMAL -> writeDecimal((BigDecimal) value, out);
            case ID -> writeUuid((UUID) value, out);
            case INSTANT -> out.text(DirectForm.present(IsoTimes.format((Instant) value)));
            case DATE_TIME -> out.text(DirectForm.present(IsoTimes.format((LocalDateTime) value)));
        }
    }

    @Override
    public Object read(DirectInput in) throws UnusualException {
        return switch (this) {
            case BOOLEAN -> readBoolean(in);
            case INT -> readInt(in);
            case LONG -> in.integer();
            case STRING -> in.text();
            case BIG_DECIMAL -> readDecimal(in);
            case ID -> readUuid(in);
            case INSTANT -> DirectForm.present(IsoTimes.parseInstant(in.text()));
            case DATE -> DirectForm.present(IsoTimes.parseDate(in.text()));
            case DATE_TIME -> DirectForm.present(IsoTimes.parseDateTime(in.text()));
        };
    }

    private static boolean readBoolean(DirectInput in) throws UnusualException {
        if (in.skip(TRUE)) {
            return true;
        }
        in.expect(FALSE);
        return false;
    }

    private static int readInt(DirectInput in) throws UnusualException {
        long number = in.integer();
        DirectForm.expect(number == (int) number);
        return (int) number;
    }

    private static void writeDecimal(BigDecimal number, DirectOutput out) throws UnusualException {
        BigInteger digits = number.unscaledValue();
        DirectForm.expect(isUsualScale(number.scale()) && digits.bitLength() < Long.SIZE);
        out.put(DECIMAL);
        out.put(ARRAY | DECIMAL_PARTS);
        out.integer(-number.scale());
        if (digits.bitLength() < Integer.SIZE) {
            out.integer(digits.longValue());
        } else {
            out.wideInteger(digits.longValue());
        }
    }

    private static BigDecimal readDecimal(DirectInput in) throws UnusualException {
        in.expect(DECIMAL);
        in.expect(ARRAY | DECIMAL_PARTS);
        long scale = -in.integer();
        DirectForm.expect(isUsualScale(scale));
        return BigDecimal.valueOf(in.integer(), (int) scale);
    }

    private static boolean isUsualScale(long scale) {
        return scale >= -MAX_SCALE && scale <= MAX_SCALE;
    }

    private static void writeUuid(UUID id, DirectOutput out) throws UnusualException {
        out.put(BYTES | UUID_BYTES);
        out.bigEndian(id.getMostSignificantBits(), Long.BYTES);
        out.bigEndian(id.getLeastSignificantBits(), Long.BYTES);
    }

    private static UUID readUuid(DirectInput in) throws UnusualException {
        in.expect(BYTES | UUID_BYTES);
        return new UUID(in.bigEndian(Long.BYTES), in.bigEndian(Long.BYTES));
    }
}
