/** The connector that posts a stream's messages to an HTTP endpoint. */
package io.penstock.connectors.webhook;
