/**
 * The ordered index of a stream's subjects: a table in memory and, for large file streams, sorted runs on disk.
 *
 * <p>For each subject it has the count and the first and last sequence. It lists up to 128 sequences; beyond that it
 * keeps up to 64 ranges that contain them, so a search skips the long gaps.
 *
 * <p>When the node's tables exceed their budget, each file stream with at least half the average freezes its table, and
 * {@code index-flush} writes it as a run. The loop waits only if the next table fills first. Merges have their own
 * threads because a checkpoint must not wait for them, and because a replay fills tables without any checkpoint. When
 * the disk refuses a table, its subjects stay in memory and are charged to the account.
 *
 * <p>A checkpoint of a stream with runs also freezes the table, syncs the runs and writes their list before the
 * manifest. The list counts only if its incarnation, generation, log index, last sequence and message count equal the
 * manifest's. A stream without runs builds its table from the segment indexes when it opens. A replica that copies a
 * large stream builds the runs on the copying thread.
 */
package io.penstock.storage.subject;
