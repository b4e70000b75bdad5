/** {@code bench distance}: replicas and mirrors over delayed links. */
package io.penstock.benchmarks.distance;
