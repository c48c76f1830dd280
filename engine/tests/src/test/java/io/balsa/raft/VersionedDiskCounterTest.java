package io.balsa.raft;

import io.balsa.raft.DiskCounter.Database;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;

/** Runs the contract on a sound machine that has a hash only from version 1 on. */
class VersionedDiskCounterTest extends DiskCounterTest {
    @Override
    StateMachine<Long> counterOn(Database database) {
        return new LateHash(database);
    }

    private static final class LateHash extends DiskCounter implements Versioned {
        private int version;

        LateHash(Database database) {
            super(database);
        }

        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
            version = to;
        }

        @Override
        public long stateHash() {
            return version == 0 ? NO_HASH : super.stateHash();
        }
    }
}
