package io.penstock.connectorapi;

/**
 * The answer to a {@link TestRequest}.
 *
 * @param cause null if the test passed
 * @param message text for the tenant, without secrets
 */
public record TestResult(String connector, long number, Cause cause, String message) {}
