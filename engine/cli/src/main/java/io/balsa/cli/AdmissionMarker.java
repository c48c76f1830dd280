package io.balsa.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.balsa.mmap.MmapStorage;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftException;

/**
 * Remembers across restarts which committed membership has listed a newcomer's directory, or that none has yet. The
 * file is hidden, so no version takes it for data. It names the directory by a hash of its id, since {@code rm DIR/*}
 * leaves it behind.
 */
final class AdmissionMarker {
    /** In place of an index: the newcomer asks, and no committed membership is known to list it. */
    private static final long UNLISTED = -1;

    private final Path file;
    private final String owner;
    private boolean exists;
    private volatile long index = UNLISTED;

    /** A learner that is restarted as a voter makes a new request, so {@code learns} is part of the marker. */
    AdmissionMarker(Path dir, boolean learns) {
        file = dir.resolve(".admitted");
        owner = MmapStorage.identityOf(dir).map(identity -> Integer.toHexString(Long.hashCode(identity.storeId())))
            .orElse("none").concat(learns ? " learner " : " voter ");
        try {
            final String text = Files.readString(file, US_ASCII);
            if (text.startsWith(owner)) {
                index = Long.parseLong(text.substring(owner.length()).strip());
                exists = true;
            }
        } catch (NumberFormatException damaged) {
            exists = false;
        } catch (IOException e) {
            if (!FileFailures.isDamage(e)) { // without its marker, a removed member would ask to join again
                throw new RaftException(file + " cannot be read: " + FileFailures.explain(e, "check its rights"), e);
            }
        }
    }

    /** Returns whether this directory has asked under a version that keeps the marker. */
    synchronized boolean exists() {
        return exists;
    }

    boolean isSet() {
        return index > UNLISTED;
    }

    /** Returns whether the node was listed before the membership of this entry. */
    boolean isBefore(long membersIndex) {
        return isSet() && index < membersIndex;
    }

    /** Notes that the node asks. Returns a warning as {@link #set} does. */
    synchronized Optional<String> begin() {
        return exists ? Optional.empty() : write();
    }

    /** Sets the marker, with 0 for an unknown entry. Returns a warning where it holds for this run only. */
    synchronized Optional<String> set(long membersIndex) {
        if (isSet()) {
            return Optional.empty();
        }
        index = membersIndex;
        return write();
    }

    private Optional<String> write() {
        exists = true;
        try {
            Files.writeString(file, owner + index + "\n", US_ASCII, CREATE, WRITE, TRUNCATE_EXISTING, SYNC);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot write " + file + " (" + Causes.of(e)
                + "), and may ask to join again at its next "
                + "start; check the directory's rights and space");
        }
    }
}
