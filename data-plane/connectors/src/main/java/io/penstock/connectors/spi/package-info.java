/** The interface that each connector type implements, and what the runner gives it. */
package io.penstock.connectors.spi;
