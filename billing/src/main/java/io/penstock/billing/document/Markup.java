package io.penstock.billing.document;

import java.text.Normalizer;

/** Builds XHTML in which all text is escaped and every character either prints or is shown by its Unicode number. */
final class Markup {
    private final StringBuilder out = new StringBuilder();
    private final Fonts fonts;
    private boolean substituted;

    Markup(Fonts fonts) {
        this.fonts = fonts;
    }

    /** Appends tags. The argument must be a constant of this package. */
    Markup tags(String markup) {
        out.append(markup);
        return this;
    }

    /** Appends an element with text in it, or nothing if the text is null. */
    Markup element(String name, String cssClass, String text) {
        return text == null
                ? this
                : tags("<" + name + " class='" + cssClass + "'>").text(text).tags("</" + name + ">");
    }

    Markup text(String text) {
        Normalizer.normalize(text, Normalizer.Form.NFC).codePoints().forEach(this::append);
        return this;
    }

    /** Whether any character was replaced by its number. */
    boolean substituted() {
        return substituted;
    }

    private void append(int codePoint) {
        if (codePoint == '\n') {
            out.append("<br/>");
        } else if (Character.isWhitespace(codePoint)) {
            out.append(' ');
        } else if (!fonts.prints(codePoint)) {
            substituted = true;
            out.append("[U+%04X]".formatted(codePoint));
        } else if ("<>&'\"".indexOf(codePoint) >= 0) {
            out.append("&#").append(codePoint).append(';');
        } else {
            out.appendCodePoint(codePoint);
        }
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
