/** Copies streams and usage reports between the nodes and a backup, as a NATS client. */
package io.penstock.admin.backup.streams;
