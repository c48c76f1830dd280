package io.balsa.raft.testkit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.Tolls;
import io.balsa.raft.testkit.internal.TollsOnDisk;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records releases of {@link Tolls}, and replays them with sound and faulty successors. */
class RecordedHistoryTest {
    /** The first kit with histories recorded this from {@code Tolls.WithTime(0, 1)}. It must never be replaced. */
    private static final Path FORMAT_1 = Path.of("src/test/resources/recorded-histories/format-1.history");

    @TempDir
    private Path dir;

    private static RecordedHistory of(Supplier<? extends StateMachine<Long>> machine) {
        return RecordedHistory.of(machine, Codec.LONG);
    }

    private Path record(Supplier<? extends Tolls> machine) {
        final Path file = dir.resolve("releases").resolve("tolls.history");
        of(machine).recordIfAbsent(file, Tolls.commandsUpTo(machine.get().newestVersion()));
        return file;
    }

    private static void assertFinds(Path file, Supplier<? extends StateMachine<Long>> machine, String... words) {
        final String message = assertThrows(Violation.class, () -> of(machine).replay(file)).getMessage();
        List.of(words).forEach(part -> assertTrue(message.contains(part), message));
    }

    @Test
    void aFileOfTheFirstFormatServesEachReleaseThatSharesItsLastVersion() {
        of(() -> new Tolls.WithTime(0, 1)).replay(FORMAT_1);
        of(() -> new Tolls.WithTime(0, 2)).replay(FORMAT_1);
        of(() -> new Tolls.WithTime(1, 2)).replay(FORMAT_1);
        assertFinds(FORMAT_1, () -> new Tolls.WithTime(2, 2), "ends under version 1", "delete the file");
        assertFinds(FORMAT_1, () -> new Tolls.WithTime(0, 0), "knows only version 0", "must never fall");
    }

    @Test
    void theFirstCommandWithAnotherReplyIsNamed() {
        final Path file = record(() -> new Tolls(0, 0));
        of(() -> new Tolls(0, 1)).replay(file);
        assertFinds(file, () -> new Tolls(0, 1) {
            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                return super.apply(index, term, command, offset, length) + (command.getByte(offset + 6) >= 2 ? 1 : 0);
            }
        }, file + ": command 512 (a toll of ", ") under version 0 has another reply: it is ", "docs/new-versions.md");
    }

    @Test
    void theFirstCommandWithAnotherStateIsNamed() {
        assertFinds(record(() -> new Tolls(0, 1)), () -> new Tolls(1, 2) {
            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                audit += index == 1_236 ? 1 : 0; // the founding and the raise have an index too
                return super.apply(index, term, command, offset, length);
            }
        }, "command 1234 (a toll of ", "under version 1 leaves another state");
    }

    @Test
    void aChangedMigrationAndOneThatThrowsAreFound() {
        final Path file = record(() -> new Tolls(0, 1));
        assertFinds(file, () -> new Tolls(0, 1) {
            @Override
            public void onVersion(int from, int to) {
                version = to;
            }
        }, "the raise to version 1 leaves another state");
        assertFinds(file, () -> new Tolls(0, 2) {
            @Override
            public void onVersion(int from, int to) {
                super.onVersion(from, to);
                fees /= Math.min(1, 2 - to);
            }
        }, "the raise from version 1 to 2 throws java.lang.ArithmeticException", "mend onVersion");
    }

    @Test
    void aFieldOutsideTheSnapshotIsFoundByARestore() {
        assertFinds(record(() -> new Tolls(0, 0)), () -> new Tolls(0, 0) {
            private long cached;

            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                final long before = fees;
                cached += super.apply(index, term, command, offset, length) - before;
                return cached;
            }
        }, "command 101 (", "in a machine that has restored the state after command 100, has another reply");
    }

    @Test
    void aRestoreThatLosesAFieldIsFound() {
        assertFinds(record(() -> new Tolls(0, 0)), () -> new Tolls(0, 0) {
            @Override
            public void restore(InputStream state) throws IOException {
                super.restore(state);
                audit = 0;
            }
        }, "the restore of the state after command 100 leaves another state");
    }

    @Test
    void aTimerThatFiresOneMillisecondLaterIsFound() {
        assertFinds(record(() -> new Tolls.WithTime(0, 0)), () -> new Tolls.WithTime(0, 0) {
            @Override
            public boolean isDue() {
                return wakeAt < now();
            }
        }, ": the time 17", "leaves another state");
    }

    @Test
    void anotherHashNeedsAnotherHashVersion() {
        final class Rehashed extends Tolls.WithTime {
            private final int hashVersion;

            Rehashed(int hashVersion) {
                super(0, 1);
                this.hashVersion = hashVersion;
            }

            @Override
            public long stateHash() {
                return ~super.stateHash();
            }

            @Override
            public int stateHashVersion() {
                return hashVersion;
            }
        }
        of(() -> new Rehashed(1)).replay(FORMAT_1);
        assertFinds(FORMAT_1, () -> new Rehashed(0),
            "another stateHash under the same stateHashVersion; if stateHash uses hashCode()");
    }

    @Test
    void anOldCommandMustNotNeedANewVersion() {
        assertFinds(record(() -> new Tolls(0, 0)), () -> new Tolls(0, 1) {
            @Override
            public int versionOf(DirectBuffer command, int offset, int length) {
                return 1;
            }
        }, "command 1 (", "is now taken for a command of a later version");
    }

    @Test
    void aStateOnDiskHasTheHistoryOfOneInMemory() {
        final Path file = record(() -> new TollsOnDisk(new AtomicReference<>(TollsOnDisk.Commit.EMPTY)));
        of(() -> new Tolls(0, 1)).replay(file);
    }

    @Test
    void aMachineWithoutSnapshotsIsComparedByItsReplies() {
        final Path file = record(() -> new Tolls(0, 1) {
            @Override
            public Optional<View> freeze() {
                return Optional.empty();
            }
        });
        of(() -> new Tolls(0, 2)).replay(file);
        assertFinds(file, () -> new Tolls(1, 2), "the recorded machine had no snapshots");
    }

    @Test
    void anExistingFileIsKeptAndReplayed() throws IOException {
        final Path file = record(() -> new Tolls(0, 0));
        final byte[] first = Files.readAllBytes(file);
        assertThrows(Violation.class, () -> record(() -> new Tolls.WithTime(0, 0)));
        assertArrayEquals(first, Files.readAllBytes(file));
    }

    @Test
    void aMachineThatDoesNotRepeatItselfLeavesNoFile() {
        final AtomicLong clock = new AtomicLong();
        final String message = assertThrows(Violation.class, () -> record(() -> new Tolls(0, 0) {
            @Override
            public long fee(int amount) {
                return clock.incrementAndGet();
            }
        })).getMessage();
        assertTrue(message.contains("is not recorded, since its replay differs: command 1 "), message);
        assertFalse(Files.exists(dir.resolve("releases")));
    }

    @Test
    void aBadFileIsNamedWithItsRemedy() throws IOException {
        final byte[] sound = Files.readAllBytes(FORMAT_1);
        final byte[] flipped = sound.clone();
        flipped[sound.length / 2] ^= 1;
        final byte[] newer = sound.clone();
        newer["balsa history\n".length() + 1] = 2;
        assertRefused(dir.resolve("absent"), "does not exist");
        assertRefused(Files.write(dir.resolve("text"), List.of("balsa")), "is no recorded history");
        assertRefused(Files.write(dir.resolve("cut"), Arrays.copyOf(sound, sound.length - 1)), "is damaged");
        assertRefused(Files.write(dir.resolve("flipped"), flipped), "is damaged");
        assertRefused(Files.write(dir.resolve("newer"), newer), "has format 2, and this test kit reads format 1");
    }

    private static void assertRefused(Path file, String words) {
        final String message =
            assertThrows(UncheckedIOException.class, () -> of(() -> new Tolls(0, 1)).replay(file)).getMessage();
        assertTrue(message.startsWith(file + " " + words), message);
    }

    @Test
    void aMachineOfBytesNeedsACodecAndEncodedCommands() {
        final Path file = dir.resolve("tolls.history");
        assertTrue(assertThrows(IllegalArgumentException.class,
            () -> RecordedHistory.of(Registers::new).recordIfAbsent(file, Registers::command)).getMessage()
            .contains("the codec of its replies"));
        assertTrue(assertThrows(IllegalArgumentException.class,
            () -> of(Registers::new).recordIfAbsent(file, random -> "a record")).getMessage().contains("Commands"));
    }

    @Test
    void aDeltaHoldsLittleMoreThanWhatHasChanged() {
        final RandomGenerator random = new SplittableRandom(1);
        byte[] base = {};
        for (int round = 0; round < 300; round++) {
            final int at = random.nextInt(base.length + 1);
            final int removed = random.nextInt(Math.min(20, base.length - at) + 1);
            final byte[] added = new byte[random.nextInt(60)];
            random.nextBytes(added);
            final byte[] target = Arrays.copyOf(base, base.length - removed + added.length);
            System.arraycopy(added, 0, target, at, added.length);
            System.arraycopy(base, at + removed, target, at + added.length, base.length - at - removed);
            final byte[] delta = ByteDelta.between(base, target);
            assertArrayEquals(target, ByteDelta.apply(base, delta));
            assertTrue(delta.length < added.length + 100, () -> delta.length + " bytes");
            base = target;
        }
        assertEquals(0, ByteDelta.apply(base, ByteDelta.between(base, new byte[0])).length);
    }
}
