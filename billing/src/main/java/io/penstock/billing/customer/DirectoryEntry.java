package io.penstock.billing.customer;

import jakarta.validation.constraints.NotNull;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What the control plane reports about an organisation. {@code generation} rises with each change. */
public record DirectoryEntry(
        long generation,
        @NotNull String name,
        @NotNull Instant createdAt,
        boolean closed,
        String initialPlan,
        @NotNull List<String> ownerEmails,
        @NotNull Map<String, Long> used,
        @NotNull List<Customers.Project> projects,
        @NotNull List<Customers.Account> accounts) {}
