package io.penstock.billing.reconciliation;

import java.util.List;

/** The result of one check. */
public record Check(String name, boolean ok, String detail) {
    /** A failed check names at most this many findings. */
    static final int MAX_FINDINGS = 10;

    static Check of(String name, List<String> findings, String whenOk) {
        if (findings.isEmpty()) {
            return new Check(name, true, whenOk);
        }
        String first = String.join("; ", findings.subList(0, Math.min(findings.size(), MAX_FINDINGS)));
        return new Check(name, false, findings.size() > MAX_FINDINGS ? first + "; and more" : first);
    }
}
