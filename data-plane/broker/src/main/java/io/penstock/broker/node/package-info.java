/** Builds a broker from its parts, and starts, reloads and stops it. */
package io.penstock.broker.node;
