/**
 * Dead letters of consumers: setting them up, and finding, redriving and discarding them.
 *
 * <p>Each step of the set-up is skipped when it is done, so the call can be repeated. The control plane stores nothing
 * about dead letters. A list reads the marked streams whole, and of other streams the subjects that consumers name. It
 * recognises dead letters by their {@code Penstock-Dead-*} headers, which any publisher on the subject can write.
 */
package io.penstock.controlplane.delivery.deadletter;
