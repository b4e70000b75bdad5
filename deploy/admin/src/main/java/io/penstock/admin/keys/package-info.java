/** Shows and rotates the keys of account-service, and issues users of the system account. */
package io.penstock.admin.keys;
