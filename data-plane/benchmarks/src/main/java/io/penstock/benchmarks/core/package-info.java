/** {@code bench core}: publish and subscribe without streams. */
package io.penstock.benchmarks.core;
