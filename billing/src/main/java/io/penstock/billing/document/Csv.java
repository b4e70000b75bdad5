package io.penstock.billing.document;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;

/** Writes the rows of RFC 4180 CSV files that people open in spreadsheets. */
public final class Csv {
    /** Where a spreadsheet could see the start of a formula. Some locales split cells at semicolons despite the quotes. */
    private static final Pattern FORMULA = Pattern.compile("(^|[;\\t\\r\\n])(?=[\\s\\p{Z}\"]*[=+\\-@＝＋－＠])");

    private static final CSVFormat PLAIN = CSVFormat.RFC4180;
    private static final CSVFormat QUOTED =
            PLAIN.builder().setQuoteMode(QuoteMode.ALL).get();

    private record Text(String value) {}

    private Csv() {}

    /** The first row of a file. Without its byte order mark, Excel does not read the file as UTF-8. */
    public static String header(String columns) {
        return "\uFEFF" + columns + PLAIN.getRecordSeparator();
    }

    /** A cell that people wrote: it is always quoted, and a spreadsheet does not run it as a formula. */
    public static Object text(String text) {
        return text == null ? null : new Text(FORMULA.matcher(text).replaceAll("$1'"));
    }

    /** Null makes an empty cell, and times are cut to seconds. */
    public static String row(Object... cells) {
        StringBuilder out = new StringBuilder();
        try {
            for (int i = 0; i < cells.length; i++) {
                switch (cells[i]) {
                    case Text(String value) -> QUOTED.print(value, out, i == 0);
                    case Instant time -> PLAIN.print(time.truncatedTo(ChronoUnit.SECONDS), out, i == 0);
                    case null, default -> PLAIN.print(cells[i], out, i == 0);
                }
            }
            PLAIN.println(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString();
    }
}
