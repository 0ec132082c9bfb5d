package io.raftify.replication.encoding.exact;

import io.raftify.replication.encoding.UnfitValueException;
import java.util.IllformedLocaleException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Gives a {@link Locale} one form as a map key, whatever Jackson's version. That form is its {@code toString()}, which is on disks and
 * in digests. Jackson itself drops the script and the extensions when it reads it.
 *
 * @since 0.1.0
 */
@NullMarked
public final class Locales {

    static final String WITHOUT_TAG =
            " has no language tag that would restore it; create it with Locale.forLanguageTag, as in \"en-US\"";

    private static final String BEFORE_SCRIPT = "_#";
    private static final int SCRIPT_LENGTH = 4;

    private Locales() {}

    /** Writes keys in the stored form, and reads that form whole. */
    public static JacksonModule storedForms() {
        return new SimpleModule("raftify-locales")
                .addKeySerializer(Locale.class, new KeyWriter(false))
                .setSerializerModifier(new ValueWriters())
                .setDeserializerModifier(new KeyReaders());
    }

    /** Writes a key with a script or extension as its language tag, which Jackson alone reads whole. */
    public static ValueSerializer<Locale> portableKeyWriter() {
        return new KeyWriter(true);
    }

    /** Writes a value that its language tag would not restore as its {@code toString()}, and rejects it if that would not either. */
    public static ValueSerializer<Locale> exactValues(ValueSerializer<?> jackson) {
        return new ValueWriter(jackson, true);
    }

    /** Makes a writer of the state's format use {@link #exactValues}. Digests must not, because older members compute them too. */
    public static ObjectWriter withExactValues(ObjectWriter state) {
        return state.withAttribute(ValueWriter.class, true);
    }

    /** Whether the locale survives as a value, which is written as its language tag. */
    static boolean hasExactTag(Locale locale) {
        return Locale.forLanguageTag(locale.toLanguageTag()).equals(locale);
    }

    /** Inverts {@code toString()} for a locale with a script or extension; null for any other text. */
    private static @Nullable Locale parse(String key) {
        int end = key.indexOf(BEFORE_SCRIPT);
        if (end < 0) {
            return null;
        }
        Locale base = split(key.substring(0, end));
        if (base.toString().equals(key)) {
            return base; // ja_JP_JP and th_TH_TH imply their extension.
        }
        String rest = key.substring(end + BEFORE_SCRIPT.length());
        int script = rest.indexOf('-') == 1 ? 0 : Math.min(SCRIPT_LENGTH, rest.length());
        try {
            Locale.Builder builder = new Locale.Builder().setLocale(base).setScript(rest.substring(0, script));
            Locale extended =
                    Locale.forLanguageTag("und-" + rest.substring(script).replaceFirst("^_", ""));
            extended.getExtensionKeys().forEach(each -> builder.setExtension(each, extended.getExtension(each)));
            Locale locale = builder.build();
            return locale.toString().equals(key) ? locale : null;
        } catch (IllformedLocaleException other) {
            return null;
        }
    }

    /** Language, country and variant, as Jackson reads any text that is no language tag. */
    private static Locale split(String text) {
        String[] parts = text.split("_", 3);
        return Locale.of(parts[0], parts.length > 1 ? parts[1] : "", parts.length > 2 ? parts[2] : "");
    }

    private static final class ValueWriters extends ValueSerializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> jackson) {
            return description.getBeanClass() == Locale.class ? new ValueWriter(jackson, false) : jackson;
        }
    }

    private static final class ValueWriter extends ValueSerializer<Locale> {

        private final ValueSerializer<Locale> jackson;
        private final boolean always;

        @SuppressWarnings("unchecked")
        ValueWriter(ValueSerializer<?> jackson, boolean always) {
            this.jackson = (ValueSerializer<Locale>) jackson;
            this.always = always;
        }

        @Override
        public void serialize(Locale locale, JsonGenerator out, SerializationContext context) {
            boolean exact = always || context.getAttribute(ValueWriter.class) != null;
            if (!exact || hasExactTag(locale) || Waiver.covers("a Locale" + WITHOUT_TAG)) {
                jackson.serialize(locale, out, context);
                return;
            }
            String text = locale.toString();
            boolean readAsTag = text.contains("-") && !text.contains("_");
            if (readAsTag || !text.equals(text.trim()) || !split(text).equals(locale)) {
                throw new UnfitValueException("a Locale" + WITHOUT_TAG);
            }
            out.writeString(text);
        }
    }

    private static final class KeyWriter extends ValueSerializer<Locale> {

        private final boolean portable;

        KeyWriter(boolean portable) {
            this.portable = portable;
        }

        @Override
        public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
            boolean asTag = portable && (key.hasExtensions() || !key.getScript().isEmpty());
            out.writeName(asTag ? key.toLanguageTag() : key.toString());
        }
    }

    private static final class KeyReaders extends ValueDeserializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer jackson) {
            if (!type.hasRawClass(Locale.class)) {
                return jackson;
            }
            return new KeyDeserializer() {
                @Override
                public Object deserializeKey(String key, DeserializationContext context) {
                    Locale whole = key.isEmpty() ? Locale.ROOT : parse(key);
                    if (whole == null
                            || (!key.isEmpty()
                                    && Waiver.covers("a Locale key of a map loses its script and extensions"))) {
                        return jackson.deserializeKey(key, context);
                    }
                    return whole;
                }
            };
        }
    }
}
