package io.balsa.aeron.internal.buffer;

import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.aeron.ErrorCode;
import io.aeron.exceptions.RegistrationException;
import io.aeron.exceptions.StorageSpaceException;
import io.balsa.aeron.internal.Timeouts;

/**
 * Tells the operator when the file system of the buffers is full, so that a peer cannot be heard or spoken to, and when
 * there is room again: one line each, however often buffers are refused in between. Loop thread only.
 */
public final class Shortage {
    /** Peers try again every {@link Timeouts#UNANSWERED_NS}: after two attempts without a refusal it is over. */
    private static final long OVER_NS = 2 * Timeouts.UNANSWERED_NS + TimeUnit.SECONDS.toNanos(2);
    /** The driver reports what it refuses before its client says whose it was. */
    private static final long GATHER_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final String FREE_SPACE = ". Free space there, or enlarge it (docker: --shm-size)";

    private final Path directory;
    private final Consumer<String> operator;
    /** Those that were refused buffers to be sent something. */
    private final SortedSet<String> peers = new TreeSet<>();
    private String advice = FREE_SPACE;
    private boolean begun;
    private boolean told;
    private boolean refused;
    private boolean made;
    private long begunNs;
    private long refusedNs;

    /** @param operator takes a line without keeping the loop waiting */
    public Shortage(Path directory, Consumer<String> operator) {
        this.directory = directory;
        this.operator = operator;
    }

    /** Aeron has reported an error, which may be about memory. */
    public void onError(Throwable error) {
        if (isOfMemory(error)) {
            refused = true;
            made = false;
            for (Throwable cause = error; cause != null; cause = cause.getCause()) {
                if (cause instanceof NoRoomException noRoom) {
                    advice = "; " + noRoom.need + (noRoom.isOfProcess ? "" : FREE_SPACE);
                }
            }
        }
    }

    /** That error came of buffers to send to this peer. */
    public void onErrorFor(String peer, Throwable error) {
        onError(error);
        if (isOfMemory(error)) {
            peers.add(peer);
        }
    }

    private static boolean isOfMemory(Throwable error) {
        return error instanceof RegistrationException registration
            ? registration.errorCode() == ErrorCode.STORAGE_SPACE : StorageSpaceException.isStorageSpaceError(error);
    }

    /** Buffers for a peer were made. */
    public void onMade() {
        made = true;
    }

    /** Called now and then. */
    public void look(long nowNs) {
        if (refused) {
            refused = false;
            refusedNs = nowNs;
            begunNs = begun ? begunNs : nowNs;
            begun = true;
        }
        if (begun && !told && nowNs - begunNs >= GATHER_NS) {
            told = true;
            operator.accept(words());
        } else if (told && made && nowNs - refusedNs >= OVER_NS) {
            begun = false;
            told = false;
            peers.clear();
            advice = FREE_SPACE;
            operator.accept("the network buffers have room in " + directory.getParent() + " again: peers are heard");
        }
    }

    private String words() {
        final String place = " in " + directory.getParent() + ": ";
        return "no room for the network buffers" + (peers.isEmpty()
            ? place + "a peer that connects now cannot be heard"
            : " of " + String.join(" and ", peers) + place + "this node cannot send there")
            + advice;
    }
}
