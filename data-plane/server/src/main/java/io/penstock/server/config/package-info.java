/**
 * The command line and the server's blocks of the configuration, read into {@link
 * io.penstock.server.config.ServerOptions} with every mistake reported at its position.
 */
package io.penstock.server.config;
