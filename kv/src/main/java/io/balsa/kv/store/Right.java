package io.balsa.kv.store;

import java.util.Locale;

/** Names what a user may do. The names are Redis' command categories; none includes another. */
public enum Right {
    READ(1), WRITE(2), ADMIN(4);

    /** As it is stored. */
    final int bit;

    Right(int bit) {
        this.bit = bit;
    }

    /** Returns the name as ACL rules spell it. */
    public String category() {
        return name().toLowerCase(Locale.ROOT);
    }
}
