/** What a client's node does so that the client reads its own writes from any replica. */
package io.penstock.broker.reads;
