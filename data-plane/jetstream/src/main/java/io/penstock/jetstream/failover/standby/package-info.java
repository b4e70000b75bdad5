/** The standby's side of failover: its leader runs {@code FailoverMirror}, with a {@code CutTaker} and {@code ReceiverWaits}. */
package io.penstock.jetstream.failover.standby;
