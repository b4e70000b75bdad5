package io.penstock.server.metering;

/**
 * How reporting goes.
 *
 * @param sent reports that the stream acknowledged
 * @param failed reports that it refused or did not answer
 * @param waitingAccounts accounts with counts that are not acknowledged
 * @param completeMillis the time up to which all usage is in the stream, since the epoch
 */
public record MeteringFigures(long sent, long failed, long waitingAccounts, long completeMillis) {}
