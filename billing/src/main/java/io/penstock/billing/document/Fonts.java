package io.penstock.billing.document;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import org.apache.fontbox.FontBoxFont;
import org.apache.fontbox.ttf.CmapLookup;
import org.apache.fontbox.ttf.TTFParser;
import org.apache.fontbox.ttf.TrueTypeFont;
import org.apache.pdfbox.io.RandomAccessReadBuffer;
import org.apache.pdfbox.pdmodel.font.CIDFontMapping;
import org.apache.pdfbox.pdmodel.font.FontMapper;
import org.apache.pdfbox.pdmodel.font.FontMappers;
import org.apache.pdfbox.pdmodel.font.FontMapping;
import org.apache.pdfbox.pdmodel.font.PDCIDSystemInfo;
import org.apache.pdfbox.pdmodel.font.PDFontDescriptor;

/** The fonts of the PDF, and which characters they can print. */
final class Fonts {
    private static final String DEJAVU = "/net/sf/jasperreports/fonts/dejavu/";

    final byte[] regular = dejaVu("DejaVuSans.ttf");
    final byte[] bold = dejaVu("DejaVuSans-Bold.ttf");

    /** For Chinese, Japanese and Korean. It has no bold face. */
    final byte[] eastAsian = resource("/fonts/wqy-microhei.ttf");

    /** The operator's font, which is tried between DejaVu and the East Asian one; null if there is none. */
    final byte[] fallback;

    private final BitSet printable;

    Fonts(Optional<Path> fallbackFile) {
        try {
            printable = characters(regular);
            printable.and(characters(bold));
            printable.or(characters(eastAsian));
            fallback = fallbackFile.isPresent() ? Files.readAllBytes(fallbackFile.get()) : null;
            if (fallback != null) {
                printable.or(characters(fallback));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "penstock.documents.fallback-font must name a readable TrueType (.ttf) file: " + e, e);
        }
    }

    /** Right-to-left letters count as unprintable, because the layout would put them in the wrong order. */
    boolean prints(int codePoint) {
        byte direction = Character.getDirectionality(codePoint);
        return printable.get(codePoint)
                && Character.getType(codePoint) != Character.FORMAT
                && direction != Character.DIRECTIONALITY_RIGHT_TO_LEFT
                && direction != Character.DIRECTIONALITY_RIGHT_TO_LEFT_ARABIC;
    }

    /**
     * The layout library opens PDF's standard fonts although no page uses them. Left alone, PDFBox would then scan the
     * machine's fonts, write a cache into the home directory and warn on every document.
     */
    static void ignoreSystemFonts() {
        TrueTypeFont font;
        try {
            font = new TTFParser().parse(new RandomAccessReadBuffer(dejaVu("DejaVuSans.ttf")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        FontMappers.set(new FontMapper() {
            @Override
            public FontMapping<TrueTypeFont> getTrueTypeFont(String name, PDFontDescriptor descriptor) {
                return new FontMapping<>(font, false);
            }

            @Override
            public FontMapping<FontBoxFont> getFontBoxFont(String name, PDFontDescriptor descriptor) {
                return new FontMapping<>(font, false);
            }

            @Override
            public CIDFontMapping getCIDFont(String name, PDFontDescriptor descriptor, PDCIDSystemInfo system) {
                return new CIDFontMapping(null, font, false);
            }
        });
    }

    private static BitSet characters(byte[] file) throws IOException {
        BitSet characters = new BitSet();
        try (TrueTypeFont font = new TTFParser().parse(new RandomAccessReadBuffer(file))) {
            CmapLookup lookup = font.getUnicodeCmapLookup();
            for (int codePoint = ' '; codePoint < 0x30000; codePoint++) {
                characters.set(codePoint, lookup.getGlyphId(codePoint) != 0);
            }
        }
        return characters;
    }

    private static byte[] dejaVu(String name) {
        return resource(DEJAVU + name);
    }

    private static byte[] resource(String name) {
        try (InputStream in = Fonts.class.getResourceAsStream(name)) {
            return Objects.requireNonNull(in, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
