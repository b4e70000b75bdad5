package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountEntity;

/** Fired in place of {@link Sampled} for a deleted account, inside a transaction of its organisation. */
public record FoundDeleted(Scope scope, AccountEntity account) {}
