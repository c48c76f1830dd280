package io.balsa.kv.data;

import java.util.Arrays;
import java.util.List;

/** What an operation answers: the result of the state machine, and the value of a RESP reply. */
public sealed interface KvReply {
    /** How many bytes of memory keeping this reply for a retry costs, about. */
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

    /** Done, nothing to say. */
    record Ok() implements KvReply {
        public static final Ok OK = new Ok();
    }

    /** A short word on one line. */
    record Text(String text) implements KvReply {
    }

    /** A count, a length, a flag or a sum. */
    record Int(long value) implements KvReply {
        public static final Int ZERO = new Int(0);
        public static final Int ONE = new Int(1);
    }

    /** One value; null where there is none. The array is shared with the store: never changed. */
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

    /** Several values, null where there is none. */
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

    /** Holds replies within a reply. In RESP2 every shape but {@link Shape#KEYED} is one flat array. */
    record Many(Shape shape, List<KvReply> items) implements KvReply {
        public static final Many ABSENT = new Many(Shape.ABSENT, List.of());

        public static Many array(KvReply... items) {
            return new Many(Shape.ARRAY, List.of(items));
        }
    }

    /** Says what RESP3 makes of several replies. */
    enum Shape {
        ARRAY(1), SET(2),
        /** Keys and values in turn. */
        MAP(3),
        /** Items of which each two make an inner array, as members with their scores. */
        PAIRS(4),
        /** The null array; it has no items. */
        ABSENT(5),
        /** Keys and values in turn, of which RESP2 makes an inner array for each two. Only streams answer so. */
        KEYED(6);

        private final int id;

        Shape(int id) {
            this.id = id;
        }

        /** Returns the number that stands for it in snapshots and digests. */
        public int id() {
            return id;
        }

        /** Returns the shape that RESP3 writes as RESP2 writes this one. */
        public Shape inResp2() {
            return switch (this) {
                case ARRAY, SET, MAP, PAIRS -> ARRAY;
                case KEYED -> PAIRS;
                case ABSENT -> ABSENT;
            };
        }
    }

    /** An error: on the wire {@code -CODE message}. */
    record Failure(Code code, String message) implements KvReply {
        private static final String OOM_PREFIX = "OOM ";

        public static Failure error(String message) {
            return new Failure(Code.ERR, message);
        }

        /**
         * Says the same so that nodes and clients of the first version know that this attempt had no effect: they take
         * an unknown code for the answer of an executed command. {@link #read} undoes it.
         */
        public Failure forSessions() {
            return code == Code.OOM ? new Failure(Code.DISKFULL, OOM_PREFIX + message) : this;
        }

        /** Returns the error as a client reads it, without the leading minus. */
        public String line() {
            return code == Code.VERBATIM ? message : code + " " + message;
        }

        /** Returns what a node sent with these words. */
        public static Failure read(Code code, String message) {
            if (code == Code.ERR && message.startsWith("Protocol error: unauthenticated")) {
                return new Failure(Code.NOAUTH, "Authentication required."); // ERR would mean that it was executed
            }
            return code == Code.DISKFULL && message.startsWith(OOM_PREFIX)
                ? new Failure(Code.OOM, message.substring(OOM_PREFIX.length())) : new Failure(code, message);
        }
    }

    /** The first word of an error, which programs look at. */
    enum Code {
        /** The command is wrong, or wrong for the value it met. Final. */
        ERR,
        /** A limit is exceeded; nothing was executed. */
        TOOLARGE,
        /** The session has already executed this number and its reply is no longer kept. */
        STALE,
        /** The number does not follow the last one executed; nothing was executed. */
        SEQUENCE,
        /** The session is not known (any more); this attempt was not executed. */
        SESSIONEXPIRED,
        /** This node does not lead, and the connection asked not to be forwarded. Not executed. */
        NOTLEADER,
        /** Too much is under way. Not executed. */
        OVERLOADED,
        /** The leader's disk is full. Not executed. */
        DISKFULL,
        /** The state would outgrow the heap of a node. Not executed. */
        OOM,
        /** No leader took it in time. Not executed. */
        UNAVAILABLE,
        /** It may have been executed, or may yet be. */
        UNKNOWN,
        /** HELLO with a protocol version other than 2 and 3. */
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
