package io.balsa.kv.store;

import java.util.Locale;

/** Names what a user may do. The names are Redis' command categories; none includes another. */
public enum Right {
    READ(1), WRITE(2), ADMIN(4);

    /** The bit that stands for this right in a user's stored flags. */
    final int bit;

    Right(int bit) {
        this.bit = bit;
    }

    /** Returns the name in lower case, as ACL rules spell it after the {@code @}. */
    public String category() {
        return name().toLowerCase(Locale.ROOT);
    }
}
