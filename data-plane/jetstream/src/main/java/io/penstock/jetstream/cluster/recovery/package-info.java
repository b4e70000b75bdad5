/**
 * Brings back groups that have lost their majority.
 *
 * <p>{@code RecoveryPlan} chooses the replica with the newest log, or with checkpoints beyond every log.
 * {@code forceSoleVoter} appends a configuration with that replica alone, and the group then adds its other replicas as
 * learners. If entries may be lost, the term rises by about a million. A returning replica that the group no longer
 * wants sees that gap, and is set aside instead of deleted.
 *
 * <p>For {@code SelfRecovery} a voter is lost if it answers without its state, or is offline and has been removed or
 * replaced in the metadata. Any other offline voter is waited for. An operator's recovery also makes the nodes refuse
 * the earlier stores of the lost voters, which could form a second majority. For the preview, a restarted replica
 * replays its log up to the last entry that it had applied, since its checkpoints may be much older. The surviving
 * replica acknowledges alone until another has caught up.
 */
package io.penstock.jetstream.cluster.recovery;
