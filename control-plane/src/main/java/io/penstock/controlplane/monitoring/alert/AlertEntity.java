package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;

/** One time that a rule's condition held for one target. */
@Entity
@Table(name = "alert")
public class AlertEntity extends TenantEntity {
    /** PENDING leads to FIRING or to the row's deletion, and FIRING to RESOLVED. */
    public enum State {
        /** The condition has not yet held for the rule's duration. */
        PENDING,
        FIRING,
        RESOLVED
    }

    public enum Resolution {
        RECOVERED("The condition no longer holds."),
        DISMISSED("Somebody dismissed the finding; it may still hold."),
        DELETED("The stream, consumer or account was deleted."),
        RULE_CHANGED("The rule was changed, switched off or deleted; the condition may still hold.");

        private final String sentence;

        Resolution(String sentence) {
            this.sentence = sentence;
        }

        String sentence() {
            return sentence;
        }
    }

    public String accountId;
    public String ruleId;
    public String ruleName;

    /** The code of a kind of finding or of a metric. */
    public String kind;

    /** JSON of {@link Target}. */
    public String target;

    @Enumerated(EnumType.STRING)
    public State state;

    public String title;

    /** The figures at the time it fired. */
    public String detail;

    public Instant since;
    public Instant firedAt;
    public Instant resolvedAt;

    @Enumerated(EnumType.STRING)
    public Resolution resolution;

    /** The channels that got the firing notice, and so get the closing one. */
    public List<String> notified;
}
