package io.penstock.chaos.check;

/**
 * A consumer as its leader told it.
 *
 * @param answered when the answer came, on the rig's steady clock
 * @param delivered the highest sequence of the stream that was handed out
 * @param ackFloor up to which sequence of the stream everything is acknowledged
 */
public record ConsumerSample(long answered, long delivered, long ackFloor, long ackPending) {}
