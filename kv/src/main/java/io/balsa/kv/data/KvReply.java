package io.balsa.kv.data;

import java.util.Arrays;
import java.util.List;

/** Represents the reply to an operation, both as the state machine's result and as a RESP value. */
public sealed interface KvReply {
    /** Estimates the heap bytes that keeping this reply costs. OK and an absent bulk string count as 0. */
    default long keptBytes() {
        return switch (this) {
            case Ok ok -> 0;
            case Text text -> 64L + text.text.length();
            case Int number -> 16;
            case Bulk bulk -> bulk.value == null ? 0 : 32L + bulk.value.length;
            case Values values -> values.values.stream().mapToLong(Values::bytesOf).sum();
            case Real real -> 64L + real.text.length();
            case Many many -> 48 + many.items.stream().mapToLong(item -> 8 + item.keptBytes()).sum();
            case Failure failure -> 64L + failure.message.length();
        };
    }

    /** Reports a success without a value. */
    record Ok() implements KvReply {
        public static final Ok OK = new Ok();
    }

    /** Holds a simple string, which is one line of text. */
    record Text(String text) implements KvReply {
    }

    /** Holds an integer, such as a count, a length, a flag or a sum. */
    record Int(long value) implements KvReply {
        public static final Int ZERO = new Int(0);
        public static final Int ONE = new Int(1);
    }

    /**
     * Holds one value, or null for an absent one. The store shares the array, so it must not be changed. Equality
     * compares the bytes.
     */
    @SuppressWarnings("ArrayRecordComponent") // shared on purpose; equality is by content below
    record Bulk(byte[] value) implements KvReply {
        public static final Bulk ABSENT = new Bulk(null);

        @Override
        public boolean equals(Object other) {
            return other instanceof Bulk bulk && Arrays.equals(value, bulk.value);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(value);
        }
    }

    /** Holds several values, with null for each absent one. Equality compares their bytes. */
    record Values(List<byte[]> values) implements KvReply {
        /** Returns what one value adds to {@link #keptBytes()}. */
        public static long bytesOf(byte[] value) {
            return value == null ? 8 : 24L + value.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Values theirs
                && Arrays.deepEquals(values.toArray(), theirs.values.toArray());
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(values.toArray());
        }
    }

    /** Holds a floating-point number as Redis spells it: a double in RESP3, a bulk string in RESP2. */
    record Real(String text) implements KvReply {
    }

    /** Holds replies within a reply. In RESP2 every shape but {@code KEYED} and {@code ABSENT} is one flat array. */
    record Many(Shape shape, List<KvReply> items) implements KvReply {
        public static final Many ABSENT = new Many(Shape.ABSENT, List.of());

        public static Many array(KvReply... items) {
            return new Many(Shape.ARRAY, List.of(items));
        }
    }

    /** Says which RESP3 type the items of a {@link Many} are written as. */
    enum Shape {
        ARRAY(1), SET(2),
        /** The items are alternating keys and values. */
        MAP(3),
        /** Every two items form an inner array, such as a member and its score. */
        PAIRS(4),
        /** The null array; it has no items. */
        ABSENT(5),
        /** The items form a map in RESP3, and an array of pairs in RESP2. Only stream commands use this shape. */
        KEYED(6);

        private final int id;

        Shape(int id) {
            this.id = id;
        }

        /** Returns the number that stands for this shape in snapshots and digests. */
        public int id() {
            return id;
        }

        /**
         * Returns the shape that replaces this one in RESP2, which has only arrays. KEYED becomes PAIRS, ABSENT stays,
         * and all others, including PAIRS, become a flat ARRAY.
         */
        public Shape inResp2() {
            return switch (this) {
                case ARRAY, SET, MAP, PAIRS -> ARRAY;
                case KEYED -> PAIRS;
                case ABSENT -> ABSENT;
            };
        }
    }

    /** Holds an error, which is sent as {@code -CODE message}. */
    record Failure(Code code, String message) implements KvReply {
        private static final String OOM_PREFIX = "OOM ";
        private static final String NOT_EXECUTED = "; not executed";

        /** Returns a failure with the code ERR. */
        public static Failure error(String message) {
            return new Failure(Code.ERR, message);
        }

        /**
         * Returns the message without its promise that the command was not executed, for a command of which another
         * attempt may have been. The promise is found in the text, since a leader's refusal arrives only as text.
         */
        public String reason() {
            return message.replace(NOT_EXECUTED, "");
        }

        /**
         * Returns the error as a client reads it, without the leading minus: the code and the message, or only the
         * message for VERBATIM.
         */
        public String line() {
            return code == Code.VERBATIM ? message : code + " " + message;
        }

        /**
         * Returns the failure that a node's error line stands for. A node of 2.0.0 sends the OOM of a session's
         * command as DISKFULL. A protocol error about the limits of an unauthenticated client becomes NOAUTH.
         */
        public static Failure read(Code code, String message) {
            if (code == Code.ERR && message.startsWith(ErrorWords.UNAUTHENTICATED)) {
                return new Failure(Code.NOAUTH, "Authentication required."); // ERR would mean that it was executed
            }
            return code == Code.DISKFULL && message.startsWith(OOM_PREFIX)
                ? new Failure(Code.OOM, message.substring(OOM_PREFIX.length())) : new Failure(code, message);
        }
    }

    /** Names the first word of an error, by which programs tell errors apart. */
    enum Code {
        /** The command is invalid, or does not suit the key's value. The reply is final. */
        ERR,
        /** A limit is exceeded; nothing was executed. */
        TOOLARGE,
        /** The session has already executed this number and its reply is no longer kept. */
        STALE,
        /** The number does not follow the last one executed; nothing was executed. */
        SEQUENCE,
        /** The session is not known (any more); this attempt was not executed. */
        SESSIONEXPIRED,
        /** The command was not executed: this node does not lead, and the connection has turned forwarding off. */
        NOTLEADER,
        /** The command was not executed, since too many requests or bytes are in flight. */
        OVERLOADED,
        /** The command was not executed, since the leader's disk is full. */
        DISKFULL,
        /** The command was not executed, since the state would outgrow the heap of a node. */
        OOM,
        /** The command was not executed for a temporary reason, such as that no leader took it in time. */
        UNAVAILABLE,
        /** The command may have been executed, or may yet be. */
        UNKNOWN,
        /** HELLO has asked for a protocol version other than 2 and 3. */
        NOPROTO,
        /** A transaction ends, and none of it was executed. */
        EXECABORT,
        /** The client has not authenticated, or its user or password is gone. Not executed. */
        NOAUTH,
        /** The user lacks the right. Not executed. */
        NOPERM,
        /** A login failed. */
        WRONGPASS,
        /** The key holds another type than the command needs. Final. */
        WRONGTYPE,
        /** The message is the whole line, its first word included: an error of a script, NOSCRIPT, BUSYKEY. Final. */
        VERBATIM
    }
}
