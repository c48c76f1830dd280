package io.balsa.kv.command;

import io.balsa.raft.spi.Levels;

/** Gives the store one more command while it is open: {@code FUTURE key value}, a SET of the newest level. */
public final class FutureCommand implements AutoCloseable {
    public static final int LEVEL = Levels.newest();

    public FutureCommand() {
        CommandTable.BY_NAME.put("FUTURE", CommandSpec.ofKey("FUTURE", LEVEL, 3, CommandTable.find("SET").body(),
            CommandSpec.Trait.WRITES, CommandSpec.Trait.GROWS));
    }

    @Override
    public void close() {
        CommandTable.BY_NAME.remove("FUTURE");
    }
}
