/** The child process that runs the connectors of one account. */
package io.penstock.connectors.runner;
