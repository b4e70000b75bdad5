package io.penstock.chaos.check;

/** A message as it stands in a stream. */
public record Entry(long sequence, String subject, String headers, String value) {}
