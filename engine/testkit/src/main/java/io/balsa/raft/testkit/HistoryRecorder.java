package io.balsa.raft.testkit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.HistoryFile.Call;
import io.balsa.raft.testkit.HistoryFile.Kind;
import io.balsa.raft.testkit.HistoryFile.Step;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.AllowedCommands;

/** Takes one machine through its versions with random commands and times, and keeps all that it shows. */
final class HistoryRecorder {
    private static final int COMMANDS_PER_VERSION = 1_000;
    /** A machine that knows more is recorded under its oldest version and the newest ones. */
    private static final int MAX_VERSIONS = 8;
    private static final int MAX_COMMAND_BYTES = 256;
    /** A version gets fewer commands once its states have added so many bytes to the file, before compression. */
    private static final long MAX_STORED_BYTES = 1 << 20;
    /** It also does once its views have written so many, since each replay writes them twice. */
    private static final long MAX_VIEW_BYTES = 32 << 20;
    private static final long FIRST_TIME_MS = 1_700_000_000_000L;
    /** The longest that the time leaps, which is about a year. */
    private static final int LEAP_BITS = 35;

    private final HistoryMachine<?> machine;
    private final Commands commands;
    private final RandomGenerator random;
    private final List<Step> steps = new ArrayList<>();
    private byte[] state = {};
    private long number;
    private long storedBytes;
    private long viewBytes;

    HistoryRecorder(HistoryMachine<?> machine, Commands commands, RandomGenerator random) {
        this.machine = machine;
        this.commands = commands;
        this.random = random;
    }

    HistoryFile record() throws IOException {
        machine.start(Levels.newest());
        final int oldest = machine.versions.oldest();
        final int newest = machine.versions.newest();
        recordVersion(Kind.FOUNDING, oldest);
        for (int version = Math.max(oldest + 1, newest - MAX_VERSIONS + 2); version <= newest; version++) {
            recordVersion(Kind.RAISE, version);
        }
        return new HistoryFile(Levels.newest(), machine.machine.stateHashVersion(), machine.names(), steps);
    }

    private void recordVersion(Kind start, int version) throws IOException {
        add(new Call(start, version, Optional.empty()));
        storedBytes = 0;
        viewBytes = 0;
        for (int i = 0; i < COMMANDS_PER_VERSION && storedBytes < MAX_STORED_BYTES && viewBytes < MAX_VIEW_BYTES; i++) {
            if (machine.machine instanceof Timed timed && (timed.now() == 0 || random.nextBoolean())) {
                add(new Call(timed.countsLifetimes() ? Kind.DATE_AND_TIME : Kind.TIME, drawTime(timed),
                    Optional.empty()));
            }
            number++;
            add(new Call(Kind.COMMAND, number, Optional.of(
                AllowedCommands.draw(machine.versions, version,
                    () -> commands.next(random, number, MAX_COMMAND_BYTES)))));
        }
    }

    /** Mostly takes a short step. Sometimes it meets the next timer exactly, or leaps. */
    private long drawTime(Timed timed) {
        final long now = Math.max(timed.now(), FIRST_TIME_MS);
        final int kind = random.nextInt(16);
        if (kind == 0 && timed.wakeAt() > now && timed.wakeAt() - now < 1L << LEAP_BITS) {
            return timed.wakeAt();
        }
        return now + 1 + random.nextLong(1L << random.nextInt(kind == 1 ? LEAP_BITS : 10));
    }

    private void add(Call call) throws IOException {
        final Optional<byte[]> reply;
        final Optional<byte[]> next;
        try {
            reply = machine.make(call, steps.size() + 1L);
            next = machine.state();
        } catch (RuntimeException e) {
            throw new Violation("nothing is recorded, since " + HistoryReplay.describe(call, machine) + " throws " + e,
                e);
        }
        final Optional<byte[]> delta = next.map(bytes -> ByteDelta.between(state, bytes));
        state = next.orElse(state);
        storedBytes += delta.map(bytes -> bytes.length).orElse(0);
        viewBytes += state.length;
        steps.add(new Step(call, reply, machine.machine.stateHash(), machine.wakeAt(), delta));
    }
}
