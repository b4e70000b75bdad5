package io.penstock.controlplane.people.bootstrap;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** The set-up of the organisation that a person started last. All ids are chosen at the start, so each step can be repeated. */
@Entity
@Table(name = "bootstrap")
public class BootstrapEntity {
    @Id
    @Column(name = "user_id")
    public String userId;

    @Column(name = "org_id")
    public String orgId;

    @Column(name = "project_id")
    public String projectId;

    @Column(name = "account_id")
    public String accountId;

    @Column(name = "group_id")
    public String groupId;

    @Column(name = "org_name")
    public String orgName;

    public String state;

    /** JSON array of {@link BootstrapView.Step}. */
    public String steps;

    public int attempts;

    /** How many organisations the person has started, this one included. */
    public int organizations;

    @Column(name = "due_at")
    public Instant dueAt;
}
