/** Numbers and strings in byte arrays, as the files of stores hold them. */
package io.penstock.storage.codec;
