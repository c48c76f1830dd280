package io.balsa.client.internal.caller;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.internal.Schedule;
import io.balsa.raft.testkit.internal.SimWire;

/** Runs clients and three ports in virtual time, with one path of a given rate between them. Member 0 leads. */
final class LoadedPath {
    static final long MS = 1_000_000;
    static final long SECOND = 1000 * MS;
    /** Rates in bytes a second. */
    static final long NARROW = 250_000;
    static final long WIDE = 1_000_000_000;

    private static final long PERIOD_NS = 100 * MS;

    final Schedule schedule = new Schedule();
    final List<ScriptedMember> members = IntStream.range(0, 3)
        .mapToObj(id -> new ScriptedMember(5, Codec.STRING, StreamAgent.WINDOW, schedule::now)).toList();
    final ScriptedMember leader = members.getFirst();
    final SlowLooks looks = new SlowLooks(leader, schedule);
    final SimWire.Path path = new SimWire.Path(WIDE);
    final List<Client> clients = new ArrayList<>();
    final SplittableRandom random;
    long hopNs = MS;
    /** The clients run for so long in every 100 ms. */
    long awakeNs = PERIOD_NS;

    LoadedPath(long seed) {
        random = new SplittableRandom(seed);
        members.get(1).follow("n:1");
        members.get(2).follow("n:1");
        tick();
    }

    private void tick() {
        members.forEach(ScriptedMember::onTime);
        schedule.after(20 * MS, this::tick);
    }

    /** Adds a client that has reached the group. */
    Client connect() {
        final Client client = new Client();
        clients.add(client);
        await(client.query(1, 10 * SECOND));
        return client;
    }

    void run(long forNs) {
        runWhile(() -> true, forNs);
    }

    /** Returns whether the call has succeeded. */
    boolean await(CompletableFuture<?> call) {
        runWhile(() -> !call.isDone(), 600 * SECOND);
        return call.isDone() && !call.isCompletedExceptionally();
    }

    private void runWhile(BooleanSupplier goesOn, long forNs) {
        clients.forEach(Client::work);
        final long endNs = schedule.now() + forNs;
        while (schedule.now() < endNs && goesOn.getAsBoolean()) {
            schedule.runNext(endNs);
        }
    }

    final class Client implements SimWire.Ends {
        final ClientAgent agent =
            new ClientAgent(IntStream.range(0, 3).mapToObj(id -> new Endpoint("n", 1 + id)).toList(),
                ScriptedMember.GROUP, new SimWire(schedule, path, this), schedule::now, random.split());
        /** Loses the keep-alives. */
        boolean isMute;
        private long timerNs = Long.MAX_VALUE;

        /** Asks the leader a question of this length, whose answer is as long. */
        CompletableFuture<?> query(int bytes, long timeoutNs) {
            return agent.query("echo", new byte[bytes], Reading.LEADER, timeoutNs);
        }

        /** Runs an action at this time, or as soon after it as the client runs. */
        void at(long dueNs, Runnable action) {
            final long phaseNs = dueNs % PERIOD_NS;
            schedule.at(phaseNs < awakeNs ? dueNs : dueNs - phaseNs + PERIOD_NS, () -> {
                action.run();
                work();
            });
        }

        private void work() {
            agent.doWork();
            final long dueNs = agent.dueNs();
            if (dueNs < timerNs) {
                timerNs = dueNs;
                at(dueNs, () -> timerNs = timerNs == dueNs ? Long.MAX_VALUE : timerNs);
            }
        }

        @Override
        public void toPort(Endpoint port, byte[] request, RequestHandler.Reply reply) {
            if (!isMute || PortRequest.decode(request).operation() != KeepAlive.OPERATION) {
                schedule.after(hopNs, () -> members.get(port.port() - 1).ask(request, reply));
            }
        }

        @Override
        @SuppressWarnings("ReturnValueIgnored") // the client works after any arrival
        public void toClient(Endpoint port, BooleanSupplier arrival) {
            at(schedule.now() + hopNs, arrival::getAsBoolean);
        }
    }
}
