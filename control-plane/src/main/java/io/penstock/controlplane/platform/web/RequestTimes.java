package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Reads the times of request bodies with {@link TimeText}. Released clients may send a blank for no time. */
public class RequestTimes extends JsonDeserializer<Instant> {
    /** For a field whose absence has an effect that an unset shell variable must not trigger. */
    public static final class NotBlank extends RequestTimes {
        @Override
        public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return required(parser);
        }
    }

    @Override
    public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return parser.getText().isBlank() ? null : required(parser);
    }

    private static Instant required(JsonParser parser) throws IOException {
        Optional<Instant> time = parser.currentToken().isNumeric()
                ? TimeText.ofUnix(parser.getDecimalValue())
                : TimeText.parse(parser.getText());
        return time.orElseThrow(() -> Bodies.wrongType(parser, TimeText.RULE));
    }
}
