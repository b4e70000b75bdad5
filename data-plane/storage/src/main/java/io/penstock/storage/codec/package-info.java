/** Numbers at known places in byte arrays, and a list of numbers without boxing. */
package io.penstock.storage.codec;
