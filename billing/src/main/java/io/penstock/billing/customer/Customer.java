package io.penstock.billing.customer;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** An organisation: what the control plane reports about it, and its billing profile. Change it under its lock. */
@Entity
@DynamicUpdate
@Table(name = "customer")
public class Customer {
    @Id
    public String orgId;

    public long generation;
    public String name;
    public boolean closed;

    /** The plan to start on; null for the catalogue's default. */
    public String initialPlan;

    public List<String> ownerEmails;

    /** What the organisation has handed out of each limit; -1 when an account is unlimited. */
    @JdbcTypeCode(SqlTypes.JSON)
    public Map<String, Long> used;

    /** In billing's time. */
    public Instant createdAt;

    public String legalName;

    @Column(name = "address_line1")
    public String addressLine1;

    @Column(name = "address_line2")
    public String addressLine2;

    public String postalCode;
    public String city;
    public String region;

    /** ISO 3166-1 alpha-2. */
    public String country;

    public String taxId;

    @Enumerated(EnumType.STRING)
    public TaxStatus taxStatus = TaxStatus.NONE;

    public String poNumber;
    public List<String> emails = List.of();
    public String currency;

    /** Set with the first invoice, credit, paid plan or lost dispute. */
    public boolean currencyFixed;

    public long profileVersion;

    /** Whether the profile has what an invoice needs. */
    public boolean hasCompleteProfile() {
        return legalName != null && addressLine1 != null && city != null && country != null;
    }
}
