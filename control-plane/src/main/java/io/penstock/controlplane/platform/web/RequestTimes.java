package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * Reads the times of request bodies. Released clients may send seconds since 1970, or a blank for no time. Other numbers,
 * such as 20270103 or milliseconds, are refused.
 */
public class RequestTimes extends JsonDeserializer<Instant> {
    private static final Pattern NUMBER = Pattern.compile("[-+.\\d]+");
    private static final Instant MIN_NUMERIC = Instant.parse("2001-01-01T00:00:00Z");
    private static final Instant MAX_NUMERIC = Instant.parse("2262-01-01T00:00:00Z");

    /** For a field whose absence has an effect that an unset shell variable must not trigger. */
    public static final class NotBlank extends RequestTimes {
        @Override
        public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (parser.getText().isBlank()) {
                throw refusal(parser);
            }
            return super.deserialize(parser, context);
        }
    }

    @Override
    public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        boolean numeric = parser.currentToken().isNumeric()
                || NUMBER.matcher(parser.getText().strip()).matches();
        Instant time;
        try {
            time = InstantDeserializer.INSTANT.deserialize(parser, context);
        } catch (JsonMappingException | DateTimeException | ArithmeticException unreadable) {
            throw refusal(parser);
        }
        if (numeric && !time.equals(Instant.EPOCH) && (time.isBefore(MIN_NUMERIC) || time.isAfter(MAX_NUMERIC))) {
            throw refusal(parser);
        }
        return time;
    }

    private static JsonMappingException refusal(JsonParser parser) {
        return Bodies.wrongType(parser, "a time with its zone, such as 2026-11-30T09:00:00Z");
    }
}
