package io.balsa.aeron;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

import io.balsa.raft.spi.Transport;

/** Writes the datagrams that one member sends to another as lines of hexadecimal: {@code DATA FILE SEALED}. */
final class MemberDatagramsRecorder {
    private MemberDatagramsRecorder() {
    }

    public static void main(String[] arguments) throws Exception {
        final Path data = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
        try (RelayedPair pair = new RelayedPair(data, Boolean.parseBoolean(arguments[2]))) {
            final List<byte[]> recorded = pair.relay.recorded;
            pair.transfer(0, Transport.APPEND, new byte[8]);
            final int connected = recorded.size();
            // Nearly fills the first term buffer, so that the frames below meet its padding.
            for (int i = 0; i < 163; i++) {
                pair.transfer(0, Transport.CONTROL, new byte[352]);
            }
            recorded.subList(connected, recorded.size()).clear();
            final Random random = new Random(1);
            for (int i = 0; i < 40; i++) {
                final byte[] frame = new byte[i % 8 == 7 ? 1500 : random.nextInt(1, 64)];
                random.nextBytes(frame);
                pair.offer(0, i % 3 == 0 ? Transport.APPEND : Transport.CONTROL, frame);
                if (random.nextBoolean()) {
                    pair.turn();
                }
            }
            for (int i = 0; i < 2500; i++) { // for heartbeats
                pair.turn();
            }
            Files.write(Path.of(arguments[1]), recorded.stream().map(HexFormat.of()::formatHex).toList());
        }
    }
}
