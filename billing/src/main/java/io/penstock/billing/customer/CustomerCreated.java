package io.penstock.billing.customer;

/** Fired in the transaction that stores a new customer, under its lock. */
public record CustomerCreated(Customer customer) {}
