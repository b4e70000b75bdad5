/** What routes and gateways share: reading and writing messages, and telling and holding interest. */
package io.penstock.broker.remote;
