package io.penstock.controlplane.people.bootstrap;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** The set-up of the organisation that a person started last. All ids are chosen at the start, so each step can be repeated. */
@Entity
@Table(name = "bootstrap")
public class BootstrapEntity {
    @Id
    public String userId;

    public String orgId;
    public String projectId;
    public String accountId;
    public String groupId;
    public String orgName;
    public String state;

    /** JSON array of {@link BootstrapView.Step}. */
    public String steps;

    public int attempts;

    /** How many organisations the person has started, this one included. */
    public int organizations;

    public Instant dueAt;
}
