/**
 * An account's connections, traffic, refusals and permissions, as all nodes of the broker report them.
 *
 * <p>Each node filters and sorts, and returns one page after a cursor; the control plane merges the pages by their
 * rows' keys. Each answer names the node's peers and the other regions, so a call ends with the last answer. After 2 s
 * of silence the rest are reported as {@code missing}.
 */
package io.penstock.controlplane.activity.connection;
