/**
 * The kinds of state that only some streams have, and the interfaces through which the state machine uses them.
 *
 * <p>A checkpoint of format 2 has {@code format | created | configuration | generation, version, phase, fence, rolling
 * checksum}, and then the fields of {@code StateEncoding}. Later formats add optional state behind the checksum, and a
 * stream writes the oldest format that holds its state. Format 3 has {@code source positions | schedules | producer
 * sequences}, and format 4 puts the archive's map before them. From format 5 on, the format's own kind is followed by
 * the number and the fields of an earlier format. Format 1, without the group from generation to checksum, is read too;
 * any other is refused.
 */
package io.penstock.jetstream.state.feature;
