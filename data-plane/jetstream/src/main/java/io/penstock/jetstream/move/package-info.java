/** Brings a group's streams in line with the metadata, and moves streams between groups. */
package io.penstock.jetstream.move;
