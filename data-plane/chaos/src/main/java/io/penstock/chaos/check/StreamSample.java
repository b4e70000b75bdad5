package io.penstock.chaos.check;

/**
 * A stream as its leader told it.
 *
 * @param asked just before the request was sent, on the rig's steady clock
 * @param mostOfASubject messages of the subject that has most
 */
public record StreamSample(long asked, long messages, long bytes, long lastSequence, long mostOfASubject) {}
