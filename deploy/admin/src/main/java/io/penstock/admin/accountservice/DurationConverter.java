package io.penstock.admin.accountservice;

import io.penstock.protocol.Durations;
import java.time.Duration;
import picocli.CommandLine;

/** Reads an option such as {@code 90s}, {@code 10 min} or {@code 1,5h}. */
public final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        try {
            return Durations.parseTyped(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }
}
