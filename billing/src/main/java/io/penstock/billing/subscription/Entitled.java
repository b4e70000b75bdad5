package io.penstock.billing.subscription;

import java.util.Map;

/** What subscriptions need from the packages that build on them. Methods run in the caller's transaction. */
public interface Entitled {
    /** The limits that staff have set for the organisation, by name, without those that have expired. */
    Map<String, Long> overrides(String orgId);

    /** The organisation's standing in the API's form. Subscriptions only pass it on. */
    Object standing(String orgId);
}
