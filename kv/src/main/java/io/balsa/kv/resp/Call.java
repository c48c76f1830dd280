package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.spi.Levels;

/** Represents a request to the replicated store: an entry for the log, or a read of the state machine. */
public sealed interface Call {
    /**
     * Returns the lowest of the {@link Levels} at which a group accepts this call. By default that is
     * {@code STORE_TYPES} if {@code hasNeeds} is true, and otherwise {@code FIRST}.
     */
    default int level() {
        return hasNeeds() ? Levels.STORE_TYPES : Levels.FIRST;
    }

    /**
     * Tells whether this call needs a state that knows the cluster time; see {@link Command#hasNeeds}. By default it is
     * false.
     */
    default boolean hasNeeds() {
        return false;
    }

    /** Sends a command through the log, under a session. */
    record Update(Command command) implements Call {
        @Override
        public int level() {
            return command.level();
        }

        @Override
        public boolean hasNeeds() {
            return command.hasNeeds();
        }
    }

    /** Opens a session; the answer is its client id. */
    record OpenSession() implements Call {
    }

    /** Closes a session. */
    record CloseSession(long client) implements Call {
    }

    /** Changes the users; the answer is 1, or 0 where another change came first. */
    record ChangeUsers(UsersChange change) implements Call {
        /** Returns {@code Levels.STORE_TYPES}, although this call does not need the cluster time. */
        @Override
        public int level() {
            return Levels.STORE_TYPES;
        }

        /** Returns this change as the words of a {@code BALSA.USERS} request. */
        public List<byte[]> words() {
            return List.of("BALSA.USERS".getBytes(StandardCharsets.US_ASCII), change.bytes());
        }
    }

    /** Reads an immutable view of the store, and bypasses the log. Such a read is called a <i>look</i>. */
    sealed interface Look extends Call {
        /** Executes this read on {@code view}, which includes all entries up to {@code readIndex}. */
        KvReply at(KvView view, Users users, long readIndex);

        /** Returns this read as the words of a RESP request, for forwarding to another node. */
        List<byte[]> words();

        /** Tells whether the caller may run this read. By default that takes the right to read. */
        default boolean isAllowed(Users users, Caller caller) {
            return users.allows(caller, Right.READ);
        }
    }

    /** Runs a read-only command. The same command can also go through the log, as an {@link Update}. */
    record Point(Command command) implements Look {
        @Override
        public int level() {
            return command.level();
        }

        @Override
        public boolean hasNeeds() {
            return command.hasNeeds();
        }

        /** Executes the command on {@code view}, without limits on its steps and memory. */
        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            return view.read(command);
        }

        @Override
        public List<byte[]> words() {
            return command.words();
        }
    }

    /**
     * Lists the keys with a prefix: {@code BALSA.RANGE prefix limit [after]}. The reply's first value is the ASCII
     * digit 1 if more keys remain, or else the digit 0; the keys follow.
     *
     * @param after the key after which the list begins, or null to begin with the first
     * @param typed whether the first value continues with a type id byte for each key ({@code BALSA.TYPEDRANGE})
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] prefix, byte[] after, int limit, boolean typed) implements Look {
        /** Creates a range that lists the keys without their types. */
        public Range(byte[] prefix, byte[] after, int limit) {
            this(prefix, after, limit, false);
        }

        /** Returns true only for a {@code typed} range. */
        @Override
        public boolean hasNeeds() {
            return typed;
        }

        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            final KvView.Range range = view.range(prefix, after, limit);
            final List<byte[]> values = new ArrayList<>(range.keys().size() + 1);
            final byte[] first = new byte[typed ? 1 + range.keys().size() : 1];
            first[0] = (byte) (range.more() ? '1' : '0');
            for (int i = 1; i < first.length; i++) {
                first[i] = (byte) view.item(range.keys().get(i - 1)).value().type().id();
            }
            values.add(first);
            values.addAll(range.keys());
            return new KvReply.Values(values);
        }

        @Override
        public List<byte[]> words() {
            final List<byte[]> words = new ArrayList<>(4);
            words.add((typed ? "BALSA.TYPEDRANGE" : "BALSA.RANGE").getBytes(StandardCharsets.US_ASCII));
            words.add(prefix);
            words.add(Decimal.format(limit));
            if (after != null) {
                words.add(after);
            }
            return words;
        }
    }

    /** Counts the keys, including expired ones that are not yet removed. */
    record Size() implements Look {
        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            return new KvReply.Int(view.map().size());
        }

        @Override
        public List<byte[]> words() {
            return List.of("DBSIZE".getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Reads the revision of the last change of any key. */
    record Revision() implements Look {
        /** Returns true, so this read needs {@code Levels.STORE_TYPES}. */
        @Override
        public boolean hasNeeds() {
            return true;
        }

        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            return new KvReply.Int(view.revision());
        }

        @Override
        public List<byte[]> words() {
            return List.of("BALSA.REVISION".getBytes(StandardCharsets.US_ASCII));
        }
    }

    /**
     * Asks for the read index: a state that has applied it shows all writes acknowledged so far (thesis §6.4). Every
     * authenticated caller may ask, even without the right to read.
     */
    record ReadIndex() implements Look {
        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            return new KvReply.Int(readIndex);
        }

        @Override
        public boolean isAllowed(Users users, Caller caller) {
            return users.knows(caller);
        }

        @Override
        public List<byte[]> words() {
            return List.of("BALSA.READINDEX".getBytes(StandardCharsets.US_ASCII));
        }
    }

    /**
     * Reads how often the users were changed. Anyone may ask, since a node without a cluster key must learn that it is
     * locked out.
     */
    record UsersVersion() implements Look {
        @Override
        public KvReply at(KvView view, Users users, long readIndex) {
            return new KvReply.Int(users.version());
        }

        @Override
        public boolean isAllowed(Users users, Caller caller) {
            return true;
        }

        @Override
        public List<byte[]> words() {
            return List.of("BALSA.USERS".getBytes(StandardCharsets.US_ASCII));
        }
    }
}
