package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import io.balsa.typed.Bank.Account;
import io.balsa.typed.Bank.Open;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.StorableTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens what commit 98f7ee6 wrote of annotated records, and takes that group to the exact form. */
class RecordedBankTest {
    private static final Path RECORDED = Path.of("src/test/resources/98f7ee6");
    /** A member whose snapshot has the former form, and the hash 500. */
    private static final Path HASHED = Path.of("src/test/resources/level-2/hashed-bank");
    private static final Pattern EXCUSE =
        Pattern.compile(".*lost Account.balance \\(@JsonProperty\\): .*is \\w+, not \\w+.*");

    private final Logger logger = Logger.getLogger(TypedNode.class.getName());
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    @TempDir
    private Path dir;

    /** Has another hash in each life, as a machine has whose snapshot lost a value that the hash covers. */
    private record Hashed(Bank bank, long stateHash) implements TypedMachine<Open, Account, Map<String, Account>> {
        @Override
        public Account apply(Open open) {
            return bank.apply(open);
        }

        @Override
        public Map<String, Account> snapshot() {
            return bank.snapshot();
        }

        @Override
        public void restore(Map<String, Account> state) {
            bank.restore(state);
        }
    }

    @JsonPropertyOrder(alphabetic = true)
    private record Ordered(long limit, long balance, String pin, boolean overdrawn) {
    }

    /** Stores what the bank does, in a record whose annotation loses nothing. */
    private record OrderedBank(long stateHash) implements TypedMachine<Open, Account, Map<String, Ordered>> {
        @Override
        public Account apply(Open open) {
            return new Account(100, 0, null);
        }

        @Override
        public Map<String, Ordered> snapshot() {
            return Map.of("ada", new Ordered(100, 500, null, false));
        }

        @Override
        public void restore(Map<String, Ordered> state) {
            // the state is a constant
        }
    }

    @BeforeEach
    void listen() {
        logger.setFilter(record -> !warnings.add(record.getMessage()));
    }

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    @Test
    void valuesAreReadAsThatCommitReadThemAndHarmlessOnesAreWrittenAsBefore() throws IOException {
        final List<String> lines = Files.readAllLines(RECORDED.resolve("annotated.txt"));
        final int harmless = Bank.HARMLESS.size();
        assertEquals(lines.subList(0, harmless), Bank.written().subList(0, harmless));
        for (int i = 0; i < Bank.LOSSY.size(); i++) {
            final Record value = Bank.LOSSY.get(i);
            final String[] then = lines.get(harmless + i).split(" ", 2);
            assertEquals(then[1], RecordCodec.of(value.getClass()).decode(HexFormat.of().parseHex(then[0])).toString());
            assertEquals(value.toString(), Bank.written().get(harmless + i).split(" ", 2)[1]);
        }
    }

    private void unpack(Path recorded) throws IOException {
        try (InputStream archive = Files.newInputStream(recorded)) {
            DirectoryArchive.unpack(archive, dir);
        }
    }

    private TypedNode<Open, Account> startWithHash(long hash) {
        return TypedNode.start(BalsaNode.development(dir.resolve("0")), new Hashed(new Bank(), hash));
    }

    private TypedNode<Open, Account> startOrdered(long hash) {
        return TypedNode.start(BalsaNode.development(dir.resolve("0")), new OrderedBank(hash));
    }

    private static void assertStops(Supplier<TypedNode<Open, Account>> start) {
        final String stop = assertThrows(RuntimeException.class, () -> {
            try (TypedNode<Open, Account> node = start.get()) {
                // A restore that fails behind the start shows in the status, and a read only says that it stopped.
                throw new IllegalStateException(
                    Poll.awaitValue("the member stops", () -> node.raft().status().failure()));
            }
        }).getMessage();
        assertTrue(stop.contains("its digest is"), stop);
    }

    @Test
    @Tag("system")
    void harmlessAnnotationsExcuseNoOtherHash() throws IOException {
        unpack(HASHED);
        assertStops(() -> startOrdered(1));
    }

    @Test
    @Tag("system")
    void lossyAnnotationsExcuseAnotherHashOnlyForASnapshotInTheFormerForm() throws IOException {
        unpack(HASHED);
        final Logger engine = Logger.getLogger(StateMachine.class.getName());
        engine.setFilter(logger.getFilter());
        try {
            for (final int level : List.of(Levels.SESSIONS, Levels.FLOOR)) {
                warnings.clear();
                try (TypedNode<Open, Account> node = startWithHash(1)) {
                    node.submit(new Open("eve", 7, null), PATIENCE).orElseThrow();
                    GuardedLogger.flush();
                    assertTrue(warnings.stream().anyMatch(EXCUSE.asMatchPredicate()), level + ": " + warnings);
                    if (level == Levels.FLOOR) { // the group has risen before this start, and its snapshot is old
                        node.raft().takeSnapshot().join();
                    }
                }
            }
        } finally {
            engine.setFilter(null);
        }
        assertStops(() -> startWithHash(2));
    }

    @Test
    void onlyAnnotationsThatDropOrAlterAComponentCountAsLosses() {
        assertEquals(List.of("Hidden.balance (@JsonProperty)", "Hidden.pin (@JsonProperty)",
            "Hidden.notes (@JsonInclude)", "Hidden.opened (@JsonFormat)"), lossesOf(Bank.Hidden.class));
        assertEquals(List.of("Open.pin (@JsonIgnore)"), lossesOf(Open.class));
        Bank.HARMLESS.forEach(value -> assertEquals(List.of(), lossesOf(value.getClass())));
    }

    private static List<String> lossesOf(Class<?> type) {
        return new StorableTypes(Jackson.types().constructType(type), FrozenMap::shape).losses();
    }

    @Test
    @Tag("system")
    void theUnreadableSnapshotOpensAndNothingMoreIsLost() throws IOException {
        unpack(RECORDED.resolve("bank"));
        final Bank bank = new Bank();
        final Open withPin = new Open("eve", 7, "9f86");
        final CommandId id;
        final Map<String, Account> before;
        try (TypedNode<Open, Account> node = TypedNode.start(BalsaNode.development(dir.resolve("0")), bank)) {
            assertEquals(Map.of("ada", new Account(100, 0, null), "bob", new Account(100, -5, null)),
                node.read(bank::snapshot, PATIENCE));
            id = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            node.submit(id, withPin, PATIENCE).orElseThrow();
            assertEquals(Levels.FLOOR, node.raft().leadership().level());
            before = node.read(bank::snapshot, PATIENCE);
        }
        for (final String source : List.of("the former snapshot and the log", "the exact snapshot")) {
            final Bank again = new Bank();
            try (TypedNode<Open, Account> node = TypedNode.start(BalsaNode.development(dir.resolve("0")), again)) {
                assertEquals(before, node.read(again::snapshot, PATIENCE), source);
                assertEquals(new Account(100, 7, "9f86"), node.submit(id, withPin, PATIENCE).orElseThrow(), source);
                node.raft().takeSnapshot().join();
            }
        }
        assertEquals(List.of(), warnings);
    }
}
