/** How a process ends when it is asked to. */
package io.penstock.support.stop;
