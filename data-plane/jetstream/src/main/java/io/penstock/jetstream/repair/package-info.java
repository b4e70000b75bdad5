/** Compares the replicas of a group and repairs those that differ or are damaged. */
package io.penstock.jetstream.repair;
