package io.balsa.benchmarks;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Counts the short calls a second that a remote client makes of one member in the same JVM. {@link ThreadCpu} gives
 * their CPU time at both ends, and {@code -Djmh.executor=VIRTUAL} makes a lone caller a virtual thread.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@State(Scope.Benchmark)
public class RemoteCallCost {
    private static final int ACCOUNTS = 1000;
    private static final int CALLERS = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Query<Long, Account> ACCOUNT =
        new Query<>("account", Codec.LONG, RecordCodec.of(Account.class).exact());
    private static final MachineCodecs<Deposit, Long> CODECS = RecordCodec.ofMachine(Bank.class);

    private Scratch scratch;
    private LocalGroup<TypedNode<Deposit, Long>> group;
    private ClientPort port;
    private BalsaClient client;
    private long session;
    private long sequence;

    /** Adds to an account. */
    public record Deposit(long account, long amount) {
    }

    /** Replies to each deposit with the balance. */
    public static final class Bank implements TypedMachine<Deposit, Long, FrozenMap<Long, Account>> {
        private final StateMap<Long, Account> accounts = StateMap.of(Long.class, Account.class);

        @Override
        public Long apply(Deposit deposit) {
            return accounts.compute(deposit.account, (key, old) -> Account.after(old, key, deposit.amount)).balance();
        }

        @Override
        public FrozenMap<Long, Account> snapshot() {
            return accounts.freeze();
        }

        @Override
        public void restore(FrozenMap<Long, Account> state) {
            accounts.restore(state);
        }

        @Override
        public long stateHash() {
            return accounts.hash();
        }
    }

    @Benchmark
    @Call("BalsaClient.query of one record")
    public @Nullable Account query() {
        return client.query(ACCOUNT, anyAccount(), Reading.ANYWHERE, TIMEOUT);
    }

    @Benchmark
    @Call("the same from 64 virtual threads")
    public void queries(VirtualCallers callers) {
        callers.countOne(CALLERS, this::query);
    }

    @Benchmark
    @Call("BalsaClient.submit")
    public Long submit() {
        return client.submit(new CommandId(session, ++sequence), new Deposit(anyAccount(), 1), CODECS, TIMEOUT)
            .orElseThrow();
    }

    private static long anyAccount() {
        return ThreadLocalRandom.current().nextLong(ACCOUNTS);
    }

    static String freeAddress() throws IOException {
        try (DatagramSocket probe = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            return "127.0.0.1:" + probe.getLocalPort();
        }
    }

    @Setup
    public void start() throws IOException {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        final Bank bank = new Bank();
        group = LocalGroup.start(1, scratch.resolve("group"), member -> TypedNode.start(member, bank));
        final TypedNode<Deposit, Long> node = group.member(group.leaderId());
        for (long account = 0; account < ACCOUNTS; account++) {
            node.submit(new Deposit(account, 1), TIMEOUT).orElseThrow();
        }
        final String address = freeAddress();
        port = ClientPort.on(address).serve(node).answer(node, ACCOUNT, key -> bank.accounts.get(key)).start();
        client = BalsaClient.of(List.of(address)).cluster("local").open();
        session = client.openSession(TIMEOUT).orElseThrow();
    }

    @TearDown
    public void stop() {
        ThreadCpu.sample();
        client.close();
        port.close();
        group.close();
        scratch.close();
    }
}
