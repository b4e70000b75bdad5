package io.penstock.controlplane.monitoring.alert;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/** What one organisation can make the service hold and send. */
@ConfigMapping(prefix = "penstock.alerts.limits")
public interface AlertLimits {
    @WithDefault("20")
    int channels();

    @WithDefault("100")
    int rules();

    /** Pending and firing alerts of one rule. Further ones open when there is room. */
    @WithDefault("50")
    int openAlertsPerRule();

    /** Resolved alerts that are kept, newest first. */
    @WithDefault("2000")
    int resolvedAlerts();

    /** Finished deliveries that are kept for each channel, newest first. */
    @WithDefault("200")
    int loggedDeliveries();

    /** Firing and test mails in a UTC day. The closing notice of one that was sent is always sent. */
    @WithDefault("200")
    int mailsPerDay();

    /** As {@link #mailsPerDay}. */
    @WithDefault("5000")
    int webhooksPerDay();

    /** Mails with a code to addresses that belong to no member, in a UTC day. */
    @WithDefault("10")
    int confirmationsPerDay();
}
