package io.penstock.controlplane.tenants.account;

import io.penstock.claims.RateLimits;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Converter;
import java.util.List;

/** Stores rates as their JWT tags, separated by commas. */
@Converter(autoApply = true)
public class RateLimitsColumn implements AttributeConverter<RateLimits, String> {
    @Override
    public String convertToDatabaseColumn(RateLimits limits) {
        return limits == null ? "" : String.join(",", limits.toTags());
    }

    @Override
    public RateLimits convertToEntityAttribute(String tags) {
        return tags == null ? RateLimits.NONE : RateLimits.fromTags(List.of(tags.split(",")));
    }
}
