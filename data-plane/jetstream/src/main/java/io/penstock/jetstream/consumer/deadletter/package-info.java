/**
 * A consumer's side of dead letters and redrives, and its requests to the streams that store them.
 *
 * <p>A dead letter names its predecessor in the batch and is refused unless that one is stored. Otherwise a small
 * message could overtake one that a full stream refused, and make it look like a duplicate. A redriven message never
 * ends as {@code kept}, because its stream may not have it. Without a subject it waits, and if its headers no longer
 * fit it is stored without them. A reset keeps the waiting dead letters below its new start. An inactive consumer is
 * not deleted while any wait; an explicit delete stores them first, and the redriven messages with them.
 *
 * <p>A redriven message lies whole in the consumer's state, so it needs no place in the stream and nobody else sees it.
 * The ack subject shows the original stream sequence and the time of the redrive, and that time identifies the entry.
 * The time of first storage stays in its headers, hidden from workers, for its next dead letter. A cancel finishes the
 * page that is noted, unless a stream refuses it. A redrive fails when the dead-letter stream has been made anew. It
 * skips dead letters that the consumer's filter no longer matches, unless it goes to a subject.
 */
package io.penstock.jetstream.consumer.deadletter;
