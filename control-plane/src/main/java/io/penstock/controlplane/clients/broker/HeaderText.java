package io.penstock.controlplane.clients.broker;

import io.penstock.controlplane.platform.web.Names;
import java.util.regex.Pattern;

/** What a message header may hold. */
public final class HeaderText {
    private static final Pattern NAME = Pattern.compile("[!-9;-~]+");
    private static final Pattern VALUE = Pattern.compile("[\\t\\P{Cntrl}]*");

    private HeaderText() {}

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Any text without line breaks or other control characters but the tab. */
    public static boolean isValue(String value) {
        return value != null && VALUE.matcher(value).matches() && Names.isWellFormed(value);
    }
}
