package io.penstock.admin.accountservice;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Reads an option such as {@code 90s}, {@code 10 min} or {@code 1,5h}. */
public final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,6}(?:[.,]\\d{1,2})?) *(s|m|min|h|d)");

    @Override
    public Duration convert(String text) {
        Matcher parts = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new CommandLine.TypeConversionException("\"" + text + "\" is not a time such as 30s, 10m or 1h");
        }
        long unit = switch (parts.group(2)) {
            case "s" -> 1;
            case "h" -> 3_600;
            case "d" -> 86_400;
            default -> 60;
        };
        return Duration.ofMillis(Math.round(Double.parseDouble(parts.group(1).replace(',', '.')) * unit * 1_000));
    }
}
