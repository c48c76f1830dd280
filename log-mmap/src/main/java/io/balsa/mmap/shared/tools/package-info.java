/**
 * Holds the tools for whole directories and snapshot files that this module shares with Balsa's own services. Like the
 * API, they stand above all internal layers. No API: any part may change.
 */
package io.balsa.mmap.shared.tools;
