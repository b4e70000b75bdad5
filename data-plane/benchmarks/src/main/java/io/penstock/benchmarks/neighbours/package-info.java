/** {@code bench neighbours}: the waits of one account while another keeps the node busy. */
package io.penstock.benchmarks.neighbours;
