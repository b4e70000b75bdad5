package io.penstock.broker;

/** Who vouches for a user of a managed account. */
public enum LoginMethod {
    CREDENTIAL,
    TENANT_KEY,
    CALLOUT
}
