/** Bounds the memory that clients can make a node hold, and makes the account that holds most give way. */
package io.penstock.broker.memory;
