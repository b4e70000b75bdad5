/** Reports each account's use of this node to the usage stream. docs/internals/metering.md describes the rules and the format. */
package io.penstock.server.metering;
