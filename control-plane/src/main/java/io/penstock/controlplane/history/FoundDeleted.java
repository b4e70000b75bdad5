package io.penstock.controlplane.history;

import io.penstock.controlplane.account.AccountEntity;
import io.penstock.controlplane.tenancy.Scope;

/** Fired in place of {@link Sampled} for a deleted account, inside a transaction of its organisation. */
public record FoundDeleted(Scope scope, AccountEntity account) {}
