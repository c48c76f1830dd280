package bank;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import bank.Accounts.Deposit;
import io.balsa.aeron.ClusterKey;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Runs one member of a bank, and answers each line of its input with one line. */
public final class Bank {
    private static final String REQUESTS =
        "deposit ACCOUNT AMOUNT | balance ACCOUNT | fill FIRST COUNT RECEIPT_BYTES | written | installed";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int UNDER_WAY = 128;

    private final Accounts accounts;
    private final TypedNode<Deposit, Long> node;
    private final AtomicLong snapshotBytes = new AtomicLong();

    private Bank(Accounts accounts, TypedNode<Deposit, Long> node) {
        this.accounts = accounts;
        this.node = node;
        node.raft().addListener((event, time) -> {
            if (event instanceof RaftEvent.SnapshotTaken taken) {
                snapshotBytes.addAndGet(taken.bytes());
            }
        });
    }

    /**
     * Takes its id, its directory and the addresses of all members; {@code -Dbank.new=true} founds the group. Beyond
     * loopback, {@code BALSA_CLUSTER_KEY_FILE} must name the cluster key.
     */
    public static void main(String[] args) throws IOException {
        if (args.length < 3) {
            System.err.println("usage: Bank ID DIRECTORY HOST:PORT...");
            System.exit(64);
        }
        final Path dir = Path.of(args[1]);
        final Map<Integer, String> members = new TreeMap<>();
        for (int i = 2; i < args.length; i++) {
            members.put(i - 2, args[i]);
        }
        final BalsaNode member = BalsaNode.of(Integer.parseInt(args[0]), members, dir.resolve("raft")).cluster("bank")
            .bootstrap(Boolean.getBoolean("bank.new")).rebuild(Boolean.getBoolean("bank.rebuild"))
            .raft(raft -> raft.snapshotEveryBytes(Long.getLong("bank.checkpointBytes", 16 << 20))
                .keepLogBytes(Long.getLong("bank.keepLogBytes", 64 << 20)));
        ClusterKey.fromEnvironment(System.getenv()).ifPresent(member::clusterKey);
        try (Accounts accounts = new Accounts(dir.resolve("state"));
             TypedNode<Deposit, Long> node = TypedNode.start(member, accounts)) {
            final Bank bank = new Bank(accounts, node);
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().map(bank::answer)
                .forEach(System.out::println);
        }
    }

    private String answer(String line) {
        final String[] words = line.strip().split(" +");
        try {
            return String.valueOf(switch (words[0] + "/" + (words.length - 1)) {
                case "deposit/2" -> deposit(Long.parseLong(words[1]), Long.parseLong(words[2]));
                case "balance/1" -> balance(Long.parseLong(words[1]));
                case "fill/3" -> fill(Long.parseLong(words[1]), Long.parseLong(words[2]), Integer.parseInt(words[3]));
                case "written/0" -> snapshotBytes.get();
                case "installed/0" -> node.raft().status().snapshots().installed();
                default -> throw new IllegalArgumentException("say " + REQUESTS);
            });
        } catch (IllegalArgumentException | RaftException e) {
            return "error: " + e.getMessage();
        }
    }

    private long deposit(long account, long amount) {
        return node.submit(new Deposit(account, amount, new byte[0]), PATIENCE).orElseThrow();
    }

    private long balance(long account) {
        return node.read(() -> accounts.balance(account), PATIENCE);
    }

    /** Deposits 1 into each of these accounts, with a random receipt, and returns their number. */
    private long fill(long first, long count, int receiptBytes) {
        final SplittableRandom random = new SplittableRandom(first);
        final Queue<CompletableFuture<SubmitOutcome<Long>>> underWay = new ArrayDeque<>();
        for (long account = first; account < first + count; account++) {
            final byte[] receipt = new byte[Math.max(0, receiptBytes)];
            random.nextBytes(receipt);
            underWay.add(node.submitAsync(new Deposit(account, 1, receipt), PATIENCE));
            if (underWay.size() == UNDER_WAY) {
                underWay.remove().join().orElseThrow();
            }
        }
        underWay.forEach(outcome -> outcome.join().orElseThrow());
        return count;
    }
}
