package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import io.penstock.controlplane.platform.web.Bodies;
import java.io.IOException;

/** Reads a JSON integer and nothing else. Jackson's default would read an amount of 12.99 as 12. */
public final class WholeNumber extends JsonDeserializer<Long> {
    @Override
    public Long deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (!parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            throw Bodies.wrongType(
                    parser, "must be a whole number without quotes; amounts are in the minor unit, 1299 for 12.99");
        }
        return parser.getLongValue();
    }
}
