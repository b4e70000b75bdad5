package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountEntity;
import java.util.List;

/** Fired after each check of an account, inside its transaction and under its {@linkplain AdvisorStates#lock lock}. */
public record Reviewed(Scope scope, AccountEntity account, SampleIndex sample, List<Review.Entry> entries) {}
