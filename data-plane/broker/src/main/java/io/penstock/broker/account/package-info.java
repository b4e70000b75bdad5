/** The accounts of this node, with their connections, limits and internal clients. */
package io.penstock.broker.account;
