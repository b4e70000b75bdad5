/**
 * Copies streams and cuts them over. Every step can be repeated.
 *
 * <p>A subscription at the origin keeps a second run out. An origin may still store queued publishes after its subjects
 * are gone. The command sends a publish with an impossible expected sequence behind them, and reads the last sequence
 * from the refusal.
 *
 * <p>For an origin without a domain, the mirror's {@code external.api} names a subject on which the command passes
 * requests on to {@code $JS.API}. The command also fits these requests to the stream's {@code consumer_limits}. A
 * backup holds every consumer. Those that do not move are deleted at the target after the comparison, since that may
 * remove messages.
 *
 * <p>The comparison reads the copy before the origin, so a message that only the origin has is lost or expired.
 * {@code move-in.compared} spares a run that resumes in the write pause from reading the whole stream again.
 */
package io.penstock.movein.move;
