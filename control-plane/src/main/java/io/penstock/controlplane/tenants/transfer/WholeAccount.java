package io.penstock.controlplane.tenants.transfer;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the resource that exports and imports accounts. An account can hold more than its allowance of REST transfers. Beyond that
 * allowance these calls are counted and stopped as a NATS client's traffic is, so they add nothing to what a tenant can cost.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface WholeAccount {}
