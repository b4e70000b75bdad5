package io.penstock.chaos.check;

/**
 * An acknowledged publish.
 *
 * @param answered when the acknowledgement arrived, on the rig's steady clock
 */
public record Acked(long sequence, String value, int publisher, long answered) {}
