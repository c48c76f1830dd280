package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The program's code calls {@link System#exit}, which waits for the hook that closes the node. */
@Tag("slow")
class ExitTest {
    private static final int STATUS = 3;

    /** Where it is called. */
    enum Where { APPLY, LOOK, COMMITTED, REJECTED, STOPPED, LOG_HANDLER }

    @ParameterizedTest
    @EnumSource
    void theProcessEndsWithThatStatusAndTheFilesAreClosed(Where where) throws IOException, InterruptedException {
        try (Child program =
            Jvm.withFlags(Program.class, "-XX:+UseSerialGC").with(where).errorsTo(Redirect.DISCARD).start()) {
            assertTrue(program.endsWithin(PATIENCE), "it ends");
            assertEquals(List.of("closed true"), program.output().lines().toList());
            assertEquals(STATUS, program.status());
        }
    }

    /** A service with the usual shutdown hook. */
    static final class Program implements Completion<Long> {
        private static final Logger LOGGER = Logger.getLogger(RaftNode.class.getName());

        private final Where where;

        private Program(Where where) {
            this.where = where;
        }

        public static void main(String[] args) {
            final Where where = Where.valueOf(args[0]);
            final MemoryStorage storage = new MemoryStorage(1, new RingLog(1024, 256));
            final StateMachine<Long> machine = (index, term, command, offset, length) -> {
                exitIf(where == Where.APPLY);
                if (where == Where.STOPPED || where == Where.LOG_HANDLER) {
                    throw new IllegalStateException("cannot go on");
                }
                return index;
            };
            // of two, so that it never leads, where a command is to be refused
            final List<Integer> members = where == Where.REJECTED ? List.of(1, 2) : List.of(1);
            final RaftNode<Long> node = RaftNode.start(RaftConfig.builder(1, members).maxCommandBytes(256)
                .windowBytes(1 << 16).proposalBytes(1 << 16).maxPending(64).build(),
                storage, new Loopback(2, 1 << 12).port(1), machine);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                node.close(Poll.NEVER.toNanos()); // so a wait for the exiting thread fails the test
                System.out.println("closed " + storage.closed);
            }));
            Poll.await("the node leads", () -> where == Where.REJECTED
                || node.awaitReadable(Reading.LEADER, PATIENCE) instanceof ReadOutcome.Readable);
            if (where == Where.LOG_HANDLER) {
                LOGGER.addHandler(new Exiting());
            }
            if (where == Where.LOOK) {
                final CompletableFuture<LookOutcome<Object>> unused =
                    node.lookAsync(() -> exitIf(true), Reading.LEADER);
            }
            node.offer(new UnsafeBuffer(new byte[1]), 0, 1, new Program(where));
        }

        private static final class Exiting extends Handler {
            @Override
            public void publish(LogRecord message) {
                exitIf(true);
            }

            @Override
            public void flush() {
            }

            @Override
            public void close() {
            }
        }

        private static Object exitIf(boolean now) {
            if (now) {
                System.exit(STATUS);
            }
            return null;
        }

        @Override
        public void onCommitted(long index, Long reply) {
            exitIf(where == Where.COMMITTED);
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            exitIf(where == Where.REJECTED);
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            exitIf(where == Where.STOPPED);
        }
    }
}
