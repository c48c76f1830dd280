package io.balsa.mmap;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

import io.balsa.mmap.MmapConfig.Writer;
import io.balsa.mmap.internal.disk.ChronicleLibrary;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileSpace;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which writer the log chose when it was opened, and why. A store into a mapping cannot report a full disk. So
 * the log uses the mapping only if preallocation is known to reserve a segment's space, and the kernel can make pages
 * writable by a system call that reports errors.
 *
 * @param writer the one in use
 * @param reason why, in words that follow "because"
 */
@NullMarked
public record WriterChoice(Writer writer, String reason) {
    static WriterChoice of(Writer wanted, Path directory, Disk disk) throws IOException {
        return of(wanted, directory, disk, ChronicleLibrary::canMapPages);
    }

    static WriterChoice of(Writer wanted, Path directory, Disk disk, BooleanSupplier canMapPages) throws IOException {
        if (wanted == Writer.CALLS) {
            return new WriterChoice(Writer.CALLS, "it is configured");
        }
        final String type = disk.fileSystem(directory);
        if (!disk.writesInPlace(directory)) {
            return new WriterChoice(Writer.CALLS, type + " copies on write, so that a mapped page may find no space");
        }
        if (!FileSpace.isReservedOn(type)) {
            return new WriterChoice(Writer.CALLS, type + " is not known to reserve space for mapped pages");
        }
        if (!FileSpace.canAllocate()) {
            return new WriterChoice(Writer.CALLS, "the native calls that prepare mapped pages are missing");
        }
        if (!canMapPages.getAsBoolean()) {
            return new WriterChoice(Writer.CALLS,
                "the kernel refuses MADV_POPULATE_WRITE (new in Linux 5.14), which reports a bad page before a store");
        }
        return new WriterChoice(Writer.MAPPED, type + " reserves space for mapped pages");
    }
}
