/** What the readers of all blocks share: typed access to parsed values, and the list of errors and warnings. */
package io.penstock.server.config.value;
