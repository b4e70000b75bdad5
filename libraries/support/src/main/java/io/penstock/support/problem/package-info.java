/** Error codes, and the exception that carries one to the caller. */
package io.penstock.support.problem;
