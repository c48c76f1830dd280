/**
 * Makes the storage's calls of the operating system. Those that may fail go through {@code Disk}, so that a test can
 * make them fail. {@code ChronicleLibrary} has the calls that the JDK lacks.
 */
package io.balsa.mmap.internal.disk;
