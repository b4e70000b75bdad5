/** Readers of the {@code accounts} block and its parts: users, permissions, limits, exports, imports and mappings. */
package io.penstock.server.config.account;
