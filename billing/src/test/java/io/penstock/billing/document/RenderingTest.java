package io.penstock.billing.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Party;
import io.penstock.billing.rating.LineKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.pdfbox.Loader;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.text.PDFTextStripper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RenderingTest {
    private static final InvoicePdf PDF = new InvoicePdf(new Fonts(Optional.empty()));
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final Instant END = Instant.parse("2027-02-01T00:00:00Z");

    @Test
    void printsPolishCyrillicAndTheEuroSignWithAllAmounts() throws IOException {
        String text = text(PDF.render(invoice("Zakłady Жук €", "EUR", 2), "INV-000006"));
        assertThat(text)
                .contains("Invoice INV-000007", "Zakłady Жук €", "90-001 Łódź", "Poland", "Tax ID: PL1234567890")
                .contains("2027-01-01 to 2027-01-31", "Corrects INV-000006", "237.123 GB", "100 included", "0.09")
                .contains("Subtotal 24.68 EUR", "Tax (23%) 5.68 EUR", "Credit applied -5.00 EUR", "Total 25.36 EUR")
                .contains("IBAN DE00 1234")
                .doesNotContain("#", "U+");
        assertThat(text(PDF.render(invoice("A", "JPY", 1), null))).contains("Total 1018 JPY");
    }

    @Test
    void writesDaysRoundedQuantitiesAndMoney() {
        assertThat(figures("0.117263292", "month", null, "185"))
                .containsExactly("3.64 of 31 days", null, "185.00 a month");
        assertThat(figures("-0.5", "month", null, null)).containsExactly("-15.5 of 31 days", null, "");
        assertThat(figures("1", "month", null, "4.7")).containsExactly("1 month", null, "4.70 a month");
        assertThat(figures("0.000000012", "GB", "117.265531661", "0.085"))
                .containsExactly("under 0.001 GB", "117.265 included", "0.085");
    }

    private static List<String> figures(String quantity, String unit, String included, String price) {
        var line =
                new InvoiceView.Line("", LineKind.USAGE, "", null, START, END, quantity, unit, included, price, 0, 0);
        return Arrays.asList(
                LineFigures.quantity(line), LineFigures.included(line), LineFigures.unitPrice(line, "EUR"));
    }

    @Test
    void printsChineseJapaneseAndKoreanNamesAndEmbedsOnlyTheirGlyphs() throws IOException {
        for (String name : List.of("深圳市鹏城科技（集团）", "臺灣範例股份有限公司", "㈱髙﨑サンプル・ﾃｯｸ", "주식회사 한빛")) {
            byte[] pdf = PDF.render(invoice(name, "JPY", 1), null);
            assertThat(text(pdf)).contains(name).doesNotContain("#", "U+");
            assertThat(pdf.length).isLessThan(100_000);
        }
    }

    @Test
    void aLongNameWithoutSpacesStaysWhole() throws IOException {
        String text = text(PDF.render(invoice("株".repeat(200), "JPY", 1), null));
        assertThat(text.chars().filter(c -> c == '株').count()).isEqualTo(200);
    }

    @Test
    void aCharacterThatCannotBePrintedIsShownByItsNumber() throws IOException {
        assertThat(text(PDF.render(invoice("ก א Zo\u0301e", "EUR", 1), null)))
                .contains("[U+0E01] [U+05D0] Zóe", "Unicode number")
                .doesNotContain("#");
    }

    @Test
    void theOperatorsFontPrintsWhatTheShippedOneLacks(@TempDir Path folder) throws IOException {
        // DejaVu Sans has no APL symbols, but DejaVu Sans Mono has.
        InvoiceView invoice = invoice("A⍉B", "EUR", 1);
        assertThat(text(PDF.render(invoice, null))).contains("A[U+2349]B");
        Path font = folder.resolve("fallback.ttf");
        try (InputStream in = getClass().getResourceAsStream("/net/sf/jasperreports/fonts/dejavu/DejaVuSansMono.ttf")) {
            Files.copy(in, font);
        }
        assertThat(text(new InvoicePdf(new Fonts(Optional.of(font))).render(invoice, null)))
                .contains("A⍉B");
        assertThatThrownBy(() -> new Fonts(Optional.of(folder.resolve("missing.ttf"))))
                .hasMessageContaining("penstock.documents.fallback-font");
    }

    @Test
    void markupInACustomersTextStaysText() throws IOException {
        assertThat(text(PDF.render(invoice("<img src='a.png'/> &amp; </td>", "EUR", 1), null)))
                .contains("<img src='a.png'/> &amp; </td>");
    }

    @Test
    void aLongInvoiceRepeatsItsHeadOnEveryPageAndLosesNothing() throws IOException {
        byte[] pdf = PDF.render(invoice("W".repeat(200), "EUR", 70), null);
        String text = text(pdf);
        assertThat(text.chars().filter(c -> c == 'W').count()).isEqualTo(200);
        for (int line = 1; line <= 70; line++) {
            assertThat(text).containsOnlyOnce("Egress, part " + line + ".");
        }
        try (PDDocument document = Loader.loadPDF(pdf)) {
            int pages = document.getNumberOfPages();
            assertThat(pages).isGreaterThan(2);
            PDFTextStripper second = new PDFTextStripper();
            second.setStartPage(2);
            second.setEndPage(2);
            assertThat(second.getText(document)).contains("Amount (EUR)", "Page 2 of " + pages, "INV-000007");
        }
    }

    @Test
    void csvAddsUpAndKeepsQuotesAndLineBreaks() throws IOException {
        String name = "Łódź \"Ltd\",\r\nsecond line";
        List<CSVRecord> rows = csv(invoice(name, "EUR", 2));
        assertThat(rows).hasSize(3).allMatch(CSVRecord::isConsistent);
        assertThat(rows.getFirst().get("customer")).isEqualTo(name);
        assertThat(rows.getFirst().get("quantity")).isEqualTo("237.123456");
        assertThat(rows.getLast().get("amount")).isEqualTo("-5.00");
        assertThat(rows.stream().map(row -> new BigDecimal(row.get("total"))).reduce(BigDecimal::add))
                .contains(new BigDecimal("25.36"));
    }

    @Test
    void csvQuotesOnlyTextAndLeavesMissingValuesEmpty() {
        String common = "\"INV-000007\",2027-02-01T00:00:00Z,2027-02-15T00:00:00Z,\"A\",\"PL1234567890\",\"PO-1\",EUR,";

        assertThat(new String(InvoiceCsv.render(invoice("A", "EUR", 1)), StandardCharsets.UTF_8))
                .endsWith("amount,tax,total\r\n"
                        + common
                        + "usage,\"Egress, part 1.\",\"egress_bytes\",2027-01-01T00:00:00Z,2027-02-01T00:00:00Z,"
                        + "237.123456,\"GB\",100,0.09,12.34,2.84,15.18\r\n"
                        + common
                        + "credits_applied,\"Credit applied\",,,,,,,,-5.00,0.00,-5.00\r\n");
        assertThat(Csv.row(Csv.text(null), Csv.text(""), END.plusMillis(1)))
                .isEqualTo(",\"\",2027-02-01T00:00:00Z\r\n");
    }

    @Test
    void csvStartsNoCellWithAFormula() throws IOException {
        for (String name : List.of("=1+1", "+1", "-1", "@SUM(A1)", " =1", "＝1")) {
            assertThat(csv(invoice(name, "EUR", 1)).getFirst().get("customer")).isEqualTo("'" + name);
        }
        assertThat(csv(invoice("a;=1", "EUR", 1)).getFirst().get("customer")).isEqualTo("a;'=1");
        assertThat(csv(invoice("a-b", "EUR", 1)).getFirst().get("customer")).isEqualTo("a-b");
    }

    private static List<CSVRecord> csv(InvoiceView invoice) throws IOException {
        String text = new String(InvoiceCsv.render(invoice), StandardCharsets.UTF_8);
        assertThat(text).startsWith("\uFEFF");
        try (CSVParser parser =
                CSVFormat.RFC4180.builder().setHeader().get().parse(new StringReader(text.substring(1)))) {
            return parser.getRecords();
        }
    }

    static String text(byte[] pdf) throws IOException {
        try (PDDocument document = Loader.loadPDF(pdf)) {
            return new PDFTextStripper().getText(document);
        }
    }

    static InvoiceView invoice(String customer, String currency, int lineCount) {
        List<InvoiceView.Line> lines = IntStream.rangeClosed(1, lineCount)
                .mapToObj(i -> new InvoiceView.Line(
                        "line_" + i,
                        LineKind.USAGE,
                        "Egress, part " + i + ".",
                        "egress_bytes",
                        START,
                        END,
                        "237.123456",
                        "GB",
                        "100",
                        "0.09",
                        1234,
                        284))
                .toList();
        long total = 1518L * lineCount - 500;
        return new InvoiceView(
                "inv_1",
                "INV-000007",
                InvoiceView.Kind.INVOICE,
                InvoiceView.Status.OPEN,
                currency,
                START,
                END,
                END,
                END.plus(Duration.ofDays(14)),
                null,
                1234L * lineCount,
                284L * lineCount,
                "23",
                null,
                500,
                total,
                0,
                total,
                null,
                new Party("Example Seller", List.of("1 Example Street"), "DE", "DE123456789"),
                new Party(customer, List.of("ul. Piotrkowska 1", "90-001 Łódź"), "PL", "PL1234567890"),
                "PO-1",
                "Pay by bank transfer.\nIBAN DE00 1234",
                lines);
    }
}
