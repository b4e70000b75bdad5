/** The metadata group: its records, state, log and files. */
package io.penstock.jetstream.cluster.meta;
