package io.balsa.typed.internal.former;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.balsa.typed.internal.codec.Currencies;
import io.balsa.typed.internal.codec.Zones;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson read zones and currencies as the exact form does, where this JVM's tables differ from the writer's. Old
 * logs and snapshots have the former form, and so do most values that {@code RecordCodec.encode} writes.
 */
final class FormerTables extends SimpleModule {
    private static final long serialVersionUID = 1L;
    /** Jackson writes the zone of a time only if an annotation asks for it. */
    private static final Pattern TIME_AND_ZONE = Pattern.compile("([^\\[]+)\\[(.+)]");

    FormerTables() {
        super("former-tables");
        addDeserializer(Currency.class, new FromStringDeserializer<>(Currency.class) {
            private static final long serialVersionUID = 1L;

            @Override
            protected Currency _deserialize(String code, DeserializationContext context) {
                return Currencies.of(code);
            }
        });
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addDeserializationProblemHandler(new UnknownNames());
        context.addBeanDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription type,
                                                          JsonDeserializer<?> plain) {
                return type.getBeanClass() == ZonedDateTime.class ? new StoredTimes(plain) : plain;
            }
        });
    }

    /** Returns the time that a text with an offset and a zone stands for, and null for any other text. */
    private static @Nullable ZonedDateTime timeOf(String text) {
        final Matcher parts = TIME_AND_ZONE.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        try {
            final OffsetDateTime time = OffsetDateTime.parse(parts.group(1));
            return Zones.time(time.toLocalDateTime(), time.getOffset(), parts.group(2));
        } catch (DateTimeException ofAnotherPattern) {
            return null;
        }
    }

    /** Gets the values and keys that Jackson has refused. */
    private static final class UnknownNames extends DeserializationProblemHandler {
        @Override
        public Object handleWeirdStringValue(DeserializationContext context, Class<?> type, String text, String why) {
            try {
                final Object value =
                    type == ZoneId.class ? Zones.zone(text) : type == ZonedDateTime.class ? timeOf(text) : null;
                return value == null ? NOT_HANDLED : value;
            } catch (DateTimeException malformed) {
                return NOT_HANDLED;
            }
        }

        @Override
        public Object handleWeirdKey(DeserializationContext context, Class<?> type, String text, String why) {
            return type == Currency.class ? Currencies.of(text) : handleWeirdStringValue(context, type, text, why);
        }
    }

    /** Undoes Jackson's move of a time to this JVM's offset for its zone. */
    @SuppressWarnings("serial") // the mapper is never serialized
    private static final class StoredTimes extends DelegatingDeserializer {
        StoredTimes(JsonDeserializer<?> plain) {
            super(plain);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> plain) {
            return new StoredTimes(plain);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            final ZonedDateTime stored = in.hasToken(JsonToken.VALUE_STRING) ? timeOf(in.getText()) : null;
            final Object read = super.deserialize(in, context);
            return stored != null && read instanceof ZonedDateTime time && time.getZone().equals(stored.getZone())
                ? stored : read;
        }
    }
}
