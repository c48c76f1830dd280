/**
 * Defines the calls that the storage makes to a disk: {@link io.balsa.mmap.disk.Disk}. Internal; embedders use
 * {@code io.balsa.mmap.MmapStorage}.
 */
package io.balsa.mmap.disk;
