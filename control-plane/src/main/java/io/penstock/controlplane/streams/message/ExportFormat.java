package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.support.problem.ProblemException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;

/** How an export writes messages. Pure. */
enum ExportFormat {
    NDJSON("application/x-ndjson"),
    CSV("text/csv; charset=utf-8");

    /** What a spreadsheet would run as a formula. */
    private static final Pattern FORMULA =
            Pattern.compile("[\t\r\n]|[\\s\\p{Z}\uFEFF]*+[-=+@\uFF1D\uFF0B\uFF0D\uFF20]");

    /** Quotes keep a spreadsheet that splits at semicolons from starting a cell inside a value. */
    private static final CSVFormat QUOTED =
            CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.ALL).get();

    private final String mediaType;

    ExportFormat(String mediaType) {
        this.mediaType = mediaType;
    }

    /** From the query parameter, which may be null. */
    static ExportFormat of(String given) {
        return switch (given == null ? "ndjson" : given.strip().toLowerCase(Locale.ROOT)) {
            case "ndjson" -> NDJSON;
            case "csv" -> CSV;
            default -> throw ProblemException.invalidQuery("format", "ndjson or csv");
        };
    }

    String mediaType() {
        return mediaType;
    }

    String extension() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What a file begins with. */
    String head() {
        return this == CSV ? "seq,time,subject,headers,encoding,payload\r\n" : "";
    }

    String row(Messages.Message message, ObjectMapper json) {
        if (this == NDJSON) {
            return json.valueToTree(message) + "\n";
        }
        return QUOTED.format(
                        message.seq(),
                        message.time(),
                        inert(message.subject()),
                        json.valueToTree(message.headers()).toString(),
                        message.payload().encoding(),
                        inert(message.payload().data()))
                + "\r\n";
    }

    /** A cell that begins with an apostrophe gets another, so that removing one always gives the original. */
    private static String inert(String cell) {
        return cell.startsWith("'") || FORMULA.matcher(cell).lookingAt() ? "'" + cell : cell;
    }
}
