/** The ordered index of a stream's subjects. */
package io.penstock.storage.subject;
