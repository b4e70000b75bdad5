package io.penstock.controlplane.advisor;

import io.penstock.controlplane.account.AccountEntity;
import io.penstock.controlplane.tenancy.Scope;
import java.util.List;

/** Fired after each check of an account, inside its transaction and under its {@linkplain AdvisorStates#lock lock}. */
public record Reviewed(Scope scope, AccountEntity account, SampleIndex sample, List<Review.Entry> entries) {}
