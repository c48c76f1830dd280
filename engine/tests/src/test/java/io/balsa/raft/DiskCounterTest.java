package io.balsa.raft;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

import io.balsa.raft.DiskCounter.Database;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.OnDiskContract;

/** Runs the contract on a database that does lose what was not forced. */
class DiskCounterTest extends OnDiskContract<Long> {
    private final Map<Path, Database> databases = new HashMap<>();

    @Override
    protected StateMachine<Long> newMachine(Path dir) {
        return counterOn(databases.computeIfAbsent(dir, first -> new Database()));
    }

    StateMachine<Long> counterOn(Database database) {
        return new DiskCounter(database);
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        return new byte[8];
    }

    @Override
    protected void losePower(Path dir) {
        databases.get(dir).losesPower();
    }
}
