/** The log of one group: batches records, applies entries, and hands out the group's context. */
package io.penstock.jetstream.group;
