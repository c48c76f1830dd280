package io.balsa.mmap.internal.segment;

import java.io.IOException;
import java.nio.file.Path;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/** Reports that damage to a segment or its device has failed a read, with the offset and the cause. */
public final class UnreadableException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final int position;
    private final String why;

    UnreadableException(Path file, int position, IOException why) {
        super(file + " cannot be read at " + position + ": " + Causes.of(why) + "; check the disk, and start this "
            + "node with BalsaNode.rebuild(true) if it stays so, so that its peers restore what is lost", why);
        this.position = position;
        this.why = Causes.of(why);
    }

    /** Returns the file offset at which the failed read began. */
    public int position() {
        return position;
    }

    /** Returns the text of the I/O error. */
    public String why() {
        return why;
    }
}
