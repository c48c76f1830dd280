package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.benchmarks.Tally;
import io.balsa.node.BalsaNode;
import io.balsa.typed.TypedNode;

/**
 * Runs the README's machine as a process, for {@link Young}. Once it leads, it submits commands one at a time.
 * It prints its id after the first and all their times after the last, and ends with its standard input.
 */
final class YoungMember {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private YoungMember() {
    }

    /** Arguments: the id, the directory, and the three addresses. */
    public static void main(String[] args) throws IOException {
        Logger.getLogger("").setLevel(Level.SEVERE);
        final int id = Integer.parseInt(args[0]);
        final BalsaNode member = BalsaNode.of(id, Map.of(0, args[2], 1, args[3], 2, args[4]), Path.of(args[1]));
        try (TypedNode<Tally.Command, Long> node = TypedNode.start(member.bootstrap(true), new Tally())) {
            node.raft().addLeaderListener(term -> Thread.ofPlatform().daemon().start(() -> submitAll(id, node)));
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void submitAll(int id, TypedNode<Tally.Command, Long> node) {
        final long[] tookNs = new long[Young.COMMANDS];
        for (int i = 0; i < tookNs.length; i++) {
            final long startNs = System.nanoTime();
            node.submit(new Tally.Add("ada", 5), TIMEOUT).orElseThrow();
            tookNs[i] = System.nanoTime() - startNs;
            if (i == 0) {
                System.out.println(id);
            }
        }
        System.out.println(Arrays.toString(tookNs));
    }
}
