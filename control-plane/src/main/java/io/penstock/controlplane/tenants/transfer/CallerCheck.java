package io.penstock.controlplane.tenants.transfer;

/** Checks the caller of a long request again. */
public interface CallerCheck {
    /** Throws what a new call would get when the session or the token of the present request has ended. */
    void requireStillValid();
}
