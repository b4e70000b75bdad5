/** The messages that the control plane, account-service and the connector workers exchange. */
package io.penstock.connectorapi;
