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

/** What must be asked of the leader: of its log, or of its state machine once that may be read. */
public sealed interface Call {
    /** Returns the first of the {@link Levels} at which a group takes it. */
    default int level() {
        return hasNeeds() ? Levels.STORE_TYPES : Levels.FIRST;
    }

    /** As {@link Command#hasNeeds}: whether the state must know the time. */
    default boolean hasNeeds() {
        return false;
    }

    /** An operation that goes through the log, under a session. */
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
        @Override
        public int level() {
            return Levels.STORE_TYPES;
        }

        public List<byte[]> words() {
            return List.of("BALSA.USERS".getBytes(StandardCharsets.US_ASCII), change.bytes());
        }
    }

    /** A read of a frozen view, without the log. */
    sealed interface Look extends Call {
        /** Answers from a state that has the entries up to {@code readIndex}, and so all acknowledged before. */
        KvReply at(KvView view, Users users, long readIndex);

        /** The same question in RESP, for another node. */
        List<byte[]> words();

        default boolean isAllowed(Users users, Caller caller) {
            return users.allows(caller, Right.READ);
        }
    }

    /** A read of named keys. It can go through the log as well. */
    record Point(Command command) implements Look {
        @Override
        public int level() {
            return command.level();
        }

        @Override
        public boolean hasNeeds() {
            return command.hasNeeds();
        }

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
     * The keys of a prefix: {@code BALSA.RANGE prefix limit [after]}. The answer's first value is 1 when keys were left
     * out, else 0; the keys follow.
     *
     * @param after null: from the start
     * @param typed {@code BALSA.TYPEDRANGE}: the first value goes on with a byte for each key, the id of its type
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] prefix, byte[] after, int limit, boolean typed) implements Look {
        public Range(byte[] prefix, byte[] after, int limit) {
            this(prefix, after, limit, false);
        }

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

    /** How many keys there are. */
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

    /** The revision of the last change of any key. */
    record Revision() implements Look {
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

    /** Up to which index a state must come to show all that was acknowledged before the question (thesis §6.4). */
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

    /** How often the users were changed. Open to all: a node without a cluster key must learn that it is locked. */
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
