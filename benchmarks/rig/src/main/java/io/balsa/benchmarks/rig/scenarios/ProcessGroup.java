package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.time.Duration;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Board;
import io.balsa.benchmarks.rig.peers.Processes;

/** Lets {@link Failovers} drive a system whose members are processes. */
record ProcessGroup(Processes processes, Subject subject, Board board, Caller caller, Caller.Operation operation)
    implements Failovers.Group {
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(5);

    @Override
    public long write() {
        return caller.firstAnswer(operation);
    }

    /** Polls meanwhile, since Aeron Cluster closes a session that is silent for ten seconds. */
    @Override
    public void idle(Duration time) throws InterruptedException {
        for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < time.toNanos();) {
            subject.poll();
            Thread.sleep(BETWEEN_POLLS);
        }
    }

    @Override
    public long[] applied() {
        return board.applied(subject, 1)[0];
    }

    @Override
    public int leader() throws Exception {
        return subject.leader();
    }

    @Override
    public void kill(int id) {
        processes.kill(id);
    }

    @Override
    public void start(int id) throws IOException {
        processes.start(id);
    }
}
