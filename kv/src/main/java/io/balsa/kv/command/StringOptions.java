package io.balsa.kv.command;

import java.util.List;

/** Holds the options of SET or GETEX. An option may be repeated, but excludes the others of its kind. */
final class StringOptions {
    /** NX or XX, or null if neither was given. */
    private String condition;
    /** EX, PX, EXAT, PXAT, KEEPTTL or PERSIST, or null if none was given. */
    private String expiryOption;
    /** The unparsed argument of the last EX, PX, EXAT or PXAT, or null. */
    private byte[] amount;
    private boolean answersOld;

    /**
     * Parses all remaining {@code words} as options of SET if {@code forSet}, or else of GETEX. An unknown, incomplete
     * or conflicting option throws a syntax error.
     */
    private StringOptions(Words words, boolean forSet) {
        while (words.left() > 0) {
            final String option = words.option();
            switch (option) {
                case "NX", "XX" -> condition = requireNoConflict(condition, option);
                case "GET" -> answersOld = true;
                case "KEEPTTL", "PERSIST" -> expiryOption = requireNoConflict(expiryOption, option);
                case "EX", "PX", "EXAT", "PXAT" -> {
                    expiryOption = requireNoConflict(expiryOption, option);
                    amount = words.next();
                }
                default -> throw Words.syntaxError();
            }
        }
        Words.require(forSet ? !persists() : condition == null && !answersOld && !"KEEPTTL".equals(expiryOption));
    }

    /** Parses the options behind the key and the value. PERSIST is a syntax error here. */
    static StringOptions ofSet(List<byte[]> arguments) {
        return new StringOptions(new Words(arguments, 2), true);
    }

    /** Parses the options behind the key. NX, XX, GET and KEEPTTL are syntax errors here. */
    static StringOptions ofGetEx(List<byte[]> arguments) {
        return new StringOptions(new Words(arguments, 1), false);
    }

    /** Returns {@code option}, or throws a syntax error if it conflicts with an {@code earlier} option of its kind. */
    private static String requireNoConflict(String earlier, String option) {
        Words.require(earlier == null || earlier.equals(option));
        return option;
    }

    /** Tells whether the NX or XX condition, if there is one, lets {@code key} be set. */
    boolean allows(Keyspace keys, byte[] key) {
        return condition == null || condition.equals("NX") == (keys.get(key) == null);
    }

    /** Tells whether the GET option asks for the old value as the reply. */
    boolean answersOld() {
        return answersOld;
    }

    /** Tells whether PERSIST was given. */
    boolean persists() {
        return "PERSIST".equals(expiryOption);
    }

    /** Tells whether EX, PX, EXAT or PXAT was given. */
    boolean expires() {
        return amount != null;
    }

    /**
     * Returns the expiry that was given, the key's present one for KEEPTTL, or else {@code Keyspace.NEVER}, even for a
     * GETEX without options. The amount is parsed only here, and an invalid one throws; {@code command} is for that
     * error.
     */
    long expiry(Keyspace keys, byte[] key, String command) {
        if (expires()) {
            return ExpiryForm.valueOf(expiryOption).positive(keys, amount, command);
        }
        return "KEEPTTL".equals(expiryOption) ? keys.expiresAt(key) : Keyspace.NEVER;
    }
}
