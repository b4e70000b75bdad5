/** The client's address behind load balancers, taken only from those that the operator listed. */
package io.penstock.support.proxy;
