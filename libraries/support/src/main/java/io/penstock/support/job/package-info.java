/** Background work that is retried until it succeeds. */
package io.penstock.support.job;
