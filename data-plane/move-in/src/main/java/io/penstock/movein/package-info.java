/** The move-in command: its options, the order of its steps and its output. */
package io.penstock.movein;
