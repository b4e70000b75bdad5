/** The groups and accounts of each loop, and the routing of requests between loops. */
package io.penstock.jetstream.host;
