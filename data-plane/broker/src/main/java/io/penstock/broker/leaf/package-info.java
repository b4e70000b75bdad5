/** The options of leaf links, the JSON of their handshake, and the rules of what may cross them. */
package io.penstock.broker.leaf;
