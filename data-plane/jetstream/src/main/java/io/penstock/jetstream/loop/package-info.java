/** The turns of one loop: what ends a turn, and how accounts share the loop for long work. */
package io.penstock.jetstream.loop;
