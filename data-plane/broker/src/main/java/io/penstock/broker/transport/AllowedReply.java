package io.penstock.broker.transport;

import io.penstock.broker.internal.Authority;

/** A reply subject that a receiver may answer by its response permission, and the authority of that answer. */
public record AllowedReply(String subject, Authority authority) {}
