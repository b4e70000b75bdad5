package io.penstock.support.observe;

/** Who can reach a service's HTTP port. A service that produces no such bean is public. */
public enum Audience {
    /** Anybody. The port serves no metrics, and a caller's trace context is ignored. */
    PUBLIC,
    /** Only the other services and the operator. */
    INTERNAL
}
