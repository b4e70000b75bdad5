/** {@code bench js}: JetStream on one node. */
package io.penstock.benchmarks.js;
