package io.penstock.controlplane.tenants.account;

import java.util.Map;

/**
 * What an account keeps of the pool although its limits were lowered or it was deleted.
 *
 * @param amounts by limit, the account's own limits included
 * @param measured false until the broker has the change and was asked what the streams take
 * @param blocking whether the streams must not grow meanwhile, because the account's limits alone would not keep them within the
 *     amounts
 */
public record Hold(Map<String, Long> amounts, boolean measured, boolean blocking) {
    /** The kind of the task that measures a hold and releases it. */
    public static final String TASK = "account.hold";
}
