/** Brings the public files that name the operator from account-service to a node. */
package io.penstock.admin.trust;
