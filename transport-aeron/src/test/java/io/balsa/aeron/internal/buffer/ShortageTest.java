package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.ErrorCode;
import io.aeron.exceptions.RegistrationException;
import io.aeron.exceptions.StorageSpaceException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ShortageTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final List<String> told = new ArrayList<>();
    private final Shortage shortage = new Shortage(Path.of("/dev/shm/balsa-x"), told::add);

    private void secondsPass(int from, int until) {
        for (int second = from; second < until; second++) {
            shortage.look(second * SECOND_NS);
        }
    }

    @Test
    @DisplayName("a full file system is told once, and once more when peers are heard and nothing was refused for long")
    void aFullFileSystemIsToldOnce() {
        for (int second = 0; second < 20; second += 5) { // two peers try again and again
            shortage.onError(new StorageSpaceException("insufficient usable storage"));
            shortage
                .onError(new RegistrationException(1, ErrorCode.STORAGE_SPACE.value(), ErrorCode.STORAGE_SPACE, "no"));
            shortage.onMade(); // a short log still fits
            secondsPass(second, second + 5);
        }
        assertEquals(
            List.of("no room for the network buffers in /dev/shm: a peer that connects now cannot be heard. Free "
                + "space there, or enlarge it (docker: --shm-size)"),
            told);
        secondsPass(20, 40);
        assertEquals(2, told.size(), told.toString());
        assertEquals("the network buffers have room in /dev/shm again: peers are heard", told.get(1));
        secondsPass(40, 80);
        assertEquals(2, told.size(), told.toString());
    }

    @Test
    @DisplayName("the peers that cannot be sent anything are named, though the driver says first that there is no room")
    void thePeersAreNamed() {
        shortage.onError(new StorageSpaceException("insufficient usable storage"));
        shortage.look(0);
        for (final String peer : List.of("node 4 (10.0.0.5:9000)", "node 3 (10.0.0.4:9000)")) {
            shortage.onErrorFor(peer,
                new RegistrationException(1, ErrorCode.STORAGE_SPACE.value(), ErrorCode.STORAGE_SPACE, "no"));
        }
        shortage.onErrorFor("node 5 (10.0.0.6:9000)",
            new RegistrationException(2, ErrorCode.INVALID_CHANNEL.value(), ErrorCode.INVALID_CHANNEL, "another"));
        shortage.look(SECOND_NS / 4);
        assertEquals(List.of("no room for the network buffers of node 3 (10.0.0.4:9000) and node 4 (10.0.0.5:9000) in "
            + "/dev/shm: this node cannot send there. Free space there, or enlarge it (docker: --shm-size)"), told);
    }

    @Test
    @DisplayName("it is not over while nobody has connected, and other errors are none of its kind")
    void itIsNotOverWhileNobodyHasConnected() {
        shortage.onError(new IllegalStateException("another"));
        secondsPass(0, 1);
        assertEquals(List.of(), told);
        shortage.onError(new StorageSpaceException("full"));
        secondsPass(0, 60);
        assertEquals(1, told.size());
        shortage.onMade();
        secondsPass(60, 61);
        assertEquals(2, told.size());
    }

    @Test
    void aLackOfDescriptorsHasOnlyItsOwnAdvice() {
        shortage.onError(new NoRoomException(new IOException("Too many open files")));
        secondsPass(0, 2);
        assertTrue(told.getFirst().endsWith("(ulimit -n), and try again"), told::toString);
    }
}
