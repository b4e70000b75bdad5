/** {@code bench shapes}: large messages, request/reply, TLS and fresh processes. */
package io.penstock.benchmarks.shapes;
