package io.penstock.controlplane.people.sso;

/**
 * What a discovery document says about a provider.
 *
 * @param basicAuth whether the client's secret goes into the Authorization header, and not into the form
 */
public record Provider(String issuer, String authorizationUrl, String tokenUrl, String jwksUrl, boolean basicAuth) {}
