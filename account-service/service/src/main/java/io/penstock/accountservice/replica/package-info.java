/** What a process knows about the other processes on its database, and whether it has the keys to serve. */
package io.penstock.accountservice.replica;
