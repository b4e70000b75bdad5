/** The steps of {@code ./penstock package} that need a library: OCI images, zip files and the bill of materials. */
package io.penstock.packager;
