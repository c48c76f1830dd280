package io.balsa.typed.internal.codec;

import java.util.Currency;

import io.balsa.raft.shared.MemberLacks;

/** Finds a stored currency. Updates of the JDK add currencies, and a JVM cannot make one that its table lacks. */
public final class Currencies {
    private Currencies() {
    }

    /**
     * Returns the currency with this code.
     *
     * @throws IllegalArgumentException if there is none. Its cause is a {@link MemberLacks} if another JDK can have it
     */
    public static Currency of(String code) {
        try {
            return Currency.getInstance(code);
        } catch (IllegalArgumentException unknown) {
            if (!code.matches("[A-Z]{3}")) {
                throw new IllegalArgumentException("the bytes hold something else in place of a currency", unknown);
            }
            final String lack = "the JDK " + Runtime.version() + " lacks the currency " + code;
            throw new IllegalArgumentException(lack, new MemberLacks(lack, null));
        }
    }
}
