/** Holds the rules for files that Balsa's other modules share with the storage. It may change in any version. */
package io.balsa.mmap.disk;
