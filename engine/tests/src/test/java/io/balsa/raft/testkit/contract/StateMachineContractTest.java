package io.balsa.raft.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.Shelves.Mistake;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Gives the contract state machines with the mistakes that it must find, and right ones. */
@SuppressWarnings("JUnitMethodInvoked") // the tests of the contract are the subject
class StateMachineContractTest {
    @Test
    void aHashThatIsZeroForTheEmptyStateOnlyFails() {
        final String said = assertThrows(AssertionError.class, () -> checkHash(sum -> sum)).getMessage();
        assertTrue(said.contains("return 1 in place of a sum of 0"), said);
        checkHash(sum -> sum == 0 ? 1 : sum);
        checkHash(sum -> StateMachine.NO_HASH);
    }

    @Test
    void aMachineThatMakesEveryCopyPasses() {
        assertDoesNotThrow(() -> checkViews(() -> new Shelves(Mistake.NONE)));
    }

    @Test
    void aRareCommandThatForgetsTheCopyIsNamed() {
        assertChangedBy(Mistake.RARE_COMMAND, "command \\d+ \\(2 bytes: 000\\d\\), which followed the freeze.*");
    }

    @Test
    void aTimerThatForgetsTheCopyIsNamed() {
        assertChangedBy(Mistake.TIMER, "onTime\\(\\d+\\), which followed the freeze.*");
    }

    @Test
    void aMistakeAtALaterViewIsFound() {
        assertChangedBy(Mistake.LATER_VIEW, "command .*");
    }

    @Test
    void aMistakeThatNeedsTwoChangesIsFoundAndBothAreNamed() {
        assertChangedBy(Mistake.SECOND_CHANGE, "command .*, which followed the freeze and .*command .*");
    }

    @Test
    void aViewThatThrowsAfterAChangeNamesTheCommandToo() {
        final AssertionError failure = assertThrows(AssertionError.class, () -> checkViews(() -> new Shelves(
            Mistake.NONE) {
            @Override
            public Optional<View> freeze() {
                final long frozen = stock();
                return Optional.of(out -> {
                    if (stock() != frozen) {
                        throw new ConcurrentModificationException();
                    }
                });
            }
        }));
        assertTrue(failure.getMessage().startsWith("a view was changed by command 1 "), failure.getMessage());
        assertInstanceOf(ConcurrentModificationException.class, failure.getCause());
    }

    @Test
    void aLargeStateGetsFewerViewsAndEachIsReleased() throws IOException {
        final Padded machine = new Padded();
        checkViews(() -> machine);
        assertEquals(64, machine.frozen, "views of 1 MiB");
        assertEquals(machine.frozen, machine.released);
    }

    @Test
    void aSmallStateOnDiskGetsFewViewsToo() throws IOException {
        final Stored machine = new Stored();
        checkViews(() -> machine);
        assertEquals(2 * 64, machine.frozen, "a held view and one to compare it with");
    }

    @Test
    void aCommandsIndexIsItsNumberAlsoBetweenTimes() throws IOException {
        final List<byte[]> numbers = LongStream.rangeClosed(1, 100)
            .mapToObj(number -> new byte[] {(byte) number}).toList();
        final List<Long> indexes = new ArrayList<>();
        final Shelves machine = new Shelves(Mistake.NONE) {
            @Override
            public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
                assertEquals(command.getByte(offset), index);
                indexes.add(index);
                return index;
            }

            @Override
            public void onTime(long index, long millis) {
                indexes.add(index);
                super.onTime(index, millis);
            }
        };
        new RepeatedFreezes(() -> machine, numbers).check();
        assertEquals(LongStream.rangeClosed(1, 100).boxed().toList(), indexes);
        assertTrue(machine.now() > 0, "no time was told");
    }

    private static void assertChangedBy(Mistake mistake, String pattern) {
        final String said =
            assertThrows(AssertionError.class, () -> checkViews(() -> new Shelves(mistake))).getMessage();
        assertTrue(said.matches("a view was changed by " + pattern), said);
    }

    private static void checkViews(Supplier<StateMachine<Long>> machines) throws IOException {
        contractOf(machines).eachOfManyViewsOutlastsTheNextCommandsAndTimers();
    }

    private static void checkHash(LongUnaryOperator hashOfStock) {
        contractOf(() -> new Shelves(Mistake.NONE) {
            @Override
            public long stateHash() {
                return hashOfStock.applyAsLong(stock());
            }
        }).anEmptyStateHasADigestIfAnyStateHas();
    }

    private static StateMachineContract<Long> contractOf(Supplier<StateMachine<Long>> machines) {
        final StateMachineContract<Long> contract = new StateMachineContract<>() {
            @Override
            protected StateMachine<Long> newMachine() {
                return machines.get();
            }

            @Override
            protected byte[] command(RandomGenerator random, long number) {
                return Shelves.command(random);
            }
        };
        contract.expectWhatOneMachineDoes();
        return contract;
    }

    /** Declares a state on disk, and counts its views. */
    private static final class Stored extends Shelves implements OnDisk {
        int frozen;

        Stored() {
            super(Mistake.NONE);
        }

        @Override
        public Optional<View> freeze() {
            frozen++;
            return super.freeze();
        }

        @Override
        public Optional<byte[]> open() {
            throw new AssertionError("this contract opens no database");
        }

        @Override
        public Force checkpoint(byte[] mark) {
            throw new AssertionError("this contract takes no checkpoint");
        }

        @Override
        public void clear() {
            throw new AssertionError("this contract clears no database");
        }
    }

    /** Has views of 1 MiB, and counts them. */
    private static final class Padded extends Shelves {
        private final byte[] padding = new byte[1 << 20];
        int frozen;
        int released;

        Padded() {
            super(Mistake.NONE);
        }

        @Override
        public Optional<View> freeze() {
            assertEquals(frozen, released, "the views before this one");
            frozen++;
            return Optional.of(new View() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(padding);
                }

                @Override
                public void release() {
                    released++;
                }
            });
        }
    }
}
