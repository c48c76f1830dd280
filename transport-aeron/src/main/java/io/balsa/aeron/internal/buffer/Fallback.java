package io.balsa.aeron.internal.buffer;

import java.nio.file.Path;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** Holds the place on disk for buffers that find no room in memory. Its folder is claimed at the first use. */
public final class Fallback {
    final Path place;
    final BufferPlan plan;
    final LongUnaryOperator growthLimit;
    private final Supplier<Path> claim;
    private Path folder;

    /**
     * Describes the place.
     *
     * @param claim       returns the name of a folder in the place that is this driver's alone
     * @param plan        the sizes of a driver that starts there
     * @param growthLimit gives that driver's {@link BufferPlan#growthLimit} for the bytes that are free
     */
    public Fallback(Path place, Supplier<Path> claim, BufferPlan plan, LongUnaryOperator growthLimit) {
        this.place = place;
        this.claim = claim;
        this.plan = plan;
        this.growthLimit = growthLimit;
    }

    Path folder() {
        if (folder == null) {
            folder = claim.get();
        }
        return folder;
    }

    /** Returns the free bytes; a member's directory may be yet to be made. */
    long freeBytes(Space space) {
        place.toFile().mkdirs();
        return space.freeBytes(place);
    }

    void remove() {
        if (folder != null) {
            OwnFolders.delete(folder);
        }
    }
}
