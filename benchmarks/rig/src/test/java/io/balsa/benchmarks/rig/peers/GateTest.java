package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.CountedLoop;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller, a gate and a member that answers at once, over a real connection. */
@Tag("system")
final class GateTest {
    private static final int NODE = 1;

    private static final class Echo implements Member {
        private final Answers answers;
        private final AtomicReference<byte[]> last = new AtomicReference<>();
        private final AtomicInteger reads = new AtomicInteger();

        Echo(Answers answers) {
            this.answers = answers;
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public boolean propose(int slot, Command command) {
            last.set(command.bytes());
            answers.done(slot);
            return true;
        }

        @Override
        public boolean read(int slot) {
            reads.incrementAndGet();
            answers.done(slot);
            return true;
        }

        @Override
        public void close() {
        }
    }

    private static final class ByThread implements Nodes {
        private final Gate gate;
        private final Echo member;
        private Thread serving;

        ByThread(boolean sleeps) {
            gate = new Gate(sleeps);
            member = new Echo(gate);
        }

        @Override
        public void start() {
            serving = Thread.ofPlatform().daemon().start(() -> {
                try {
                    gate.serve(NODE, member);
                } catch (Exception interrupted) {
                    Thread.currentThread().interrupt();
                }
            });
        }

        @Override
        public void close() {
            serving.interrupt();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCallerFindsTheLeaderAndEveryOperationIsAnsweredOnce(boolean sleeps) throws Exception {
        OwnPorts.claim();
        final ByThread nodes = new ByThread(sleeps);
        try (GateSubject subject = new GateSubject(nodes, sleeps)) {
            final Caller caller = new Caller(subject);
            subject.start(caller);
            final Command[] commands = Command.all(100);
            caller.firstAnswer(slot -> subject.propose(slot, commands[7]));
            assertEquals(NODE, subject.leader());
            assertArrayEquals(commands[7].bytes(), nodes.member.last.get());

            CountedLoop.run(caller, caller.writes(commands), 64);
            CountedLoop.run(caller, subject::read, 64);
            assertEquals(CountedLoop.OPERATIONS, nodes.member.reads.get());

            final Command[] large = Command.some(9, 1_000_000);
            caller.writeOnce(large, 8);
            assertArrayEquals(large[8].bytes(), nodes.member.last.get());
        }
        nodes.serving.join();
    }
}
