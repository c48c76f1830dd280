package io.balsa.kv.store;

import java.util.Locale;

import io.balsa.kv.wire.OpCode;

/** Names what a user may do. The names are Redis' command categories; none includes another. */
public enum Right {
    READ(1), WRITE(2), ADMIN(4);

    /** As it is stored. */
    final int bit;

    Right(int bit) {
        this.bit = bit;
    }

    /** Returns the right that an operation needs. */
    public static Right of(Command command) {
        return of(command.op());
    }

    static Right of(OpCode op) {
        return Command.isRead(op) ? READ : WRITE;
    }

    /** Returns the name as ACL rules spell it. */
    public String category() {
        return name().toLowerCase(Locale.ROOT);
    }
}
