package io.penstock.billing.document;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import org.apache.fontbox.ttf.CmapLookup;
import org.apache.fontbox.ttf.TTFParser;
import org.apache.fontbox.ttf.TrueTypeFont;
import org.apache.pdfbox.io.RandomAccessReadBuffer;

/** The fonts of the PDF, and which characters they can print. */
final class Fonts {
    private static final String SHIPPED = "/net/sf/jasperreports/fonts/dejavu/";

    final byte[] regular = shipped("DejaVuSans.ttf");
    final byte[] bold = shipped("DejaVuSans-Bold.ttf");

    /** The operator's font for characters that DejaVu lacks; null if there is none. */
    final byte[] fallback;

    private final BitSet printable;

    Fonts(Optional<Path> fallbackFile) {
        try {
            printable = characters(regular);
            printable.and(characters(bold));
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

    private static byte[] shipped(String name) {
        try (InputStream in = Fonts.class.getResourceAsStream(SHIPPED + name)) {
            return Objects.requireNonNull(in, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
