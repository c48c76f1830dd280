package io.balsa.kv.resp;

import java.util.List;
import java.util.OptionalInt;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Command;
import io.balsa.raft.Change;
import io.balsa.raft.Reading;

/** Represents a parsed request of a client to the node that it is connected to. */
public sealed interface Request permits Request.Immediate, Request.Plain, Request.InSession, Request.Keys,
    Request.OfTransaction, NodeRequest,
    Request.Scan, Request.OfSnapshots, Request.OfGroup, Request.Control, Request.OfConnection, AccessRequest {
    /** Holds a reply that is known without the store, such as PONG or a syntax error. */
    record Immediate(KvReply reply) implements Request {
    }

    /** Holds a call without a client's session. A write runs under a session of this node. */
    record Plain(Call call) implements Request {
    }

    /**
     * Holds a command that runs under the client's own session and sequence number. The client has the replies up to
     * and including number {@code acknowledged}.
     *
     * @param ifCached whether a missing script refuses the command before the log, which leaves its number free
     */
    record InSession(long client, long sequence, long acknowledged, Command command, boolean ifCached)
        implements Request {
        public InSession(long client, long sequence, long acknowledged, Command command) {
            this(client, sequence, acknowledged, command, false);
        }
    }

    /** Asks for all keys that match a pattern (KEYS), which fails if they are too many. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Keys(byte[] pattern) implements Request {
    }

    /** Asks for one page of keys (SCAN); {@code type} is in upper case, or null for all types. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Scan(long cursor, byte[] pattern, int count, String type) implements Request {
    }

    /** Begins or ends commands that are executed together. */
    sealed interface OfTransaction extends Request {
        /** Names the requests without arguments. */
        enum Step implements OfTransaction {
            MULTI, EXEC, DISCARD, UNWATCH
        }

        /** The next transaction is executed only if these keys stay as they are. */
        record Watch(List<byte[]> keys) implements OfTransaction {
        }
    }

    /** Concerns this node's snapshots. It is never forwarded, and runs after all earlier requests are answered. */
    sealed interface OfSnapshots extends Request {
        /** Takes a snapshot that covers the log up to index {@code atLeast}, and asks for its description. */
        record Take(long atLeast) implements OfSnapshots {
        }

        /** Asks for the chunk at {@code offset} of the snapshot at {@code index}. */
        record Fetch(long index, long offset) implements OfSnapshots {
        }

        /** Takes a snapshot, and is answered when the snapshot is complete (SAVE). */
        record Save() implements OfSnapshots {
        }

        /** Starts a snapshot, and is answered once it has started (BGSAVE). */
        record SaveInBackground() implements OfSnapshots {
        }
    }

    /** Concerns membership or leadership. Only the leader answers it, after all earlier requests. */
    sealed interface OfGroup extends Request {
        /** Asks for the members of the group. */
        record Members() implements OfGroup {
        }

        /** Changes the membership. */
        record Alter(Change change) implements OfGroup {
        }

        /** Transfers the leadership to member {@code to}, or to any other member if {@code to} is empty. */
        record MoveLeader(OptionalInt to) implements OfGroup {
        }
    }

    /**
     * Names the plain requests about the node or connection: QUIT, and the {@code BALSA.} commands. STATUS
     * and NODES describe the node and its group, and AGE asks for the staleness of the last read. DIRECT turns
     * forwarding to the leader off. SHARED says that the connection carries several clients' requests. CLUSTER asks for
     * the cluster id. DIRECT_LEVEL is DIRECT with the question for the level.
     */
    enum Control implements Request {
        STATUS, NODES, AGE, CLUSTER, DIRECT, DIRECT_LEVEL, SHARED, QUIT
    }

    /** Changes or queries a setting of this connection. */
    sealed interface OfConnection extends Request {
        /** Asks for the connection's id, which is unique within the node. */
        record Id() implements OfConnection {
        }

        /** Asks for the name that the client gave itself. */
        record Name() implements OfConnection {
        }

        /**
         * Sets the client's name; an empty name removes it. The constructor throws an {@code IllegalArgumentException}
         * for a space or a byte outside printable ASCII.
         */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Rename(byte[] name) implements OfConnection {
            public Rename {
                for (final byte letter : name) {
                    if (letter < '!' || letter > '~') {
                        throw new IllegalArgumentException(
                            "Client names cannot contain spaces, newlines or special characters.");
                    }
                }
            }
        }

        /** Sets the name of the client's library, or its version if {@code isVersion}. */
        record Library(boolean isVersion, String text) implements OfConnection {
        }

        /** Sets the consistency of later reads. */
        record SwitchReads(Reading reading) implements OfConnection {
        }

        /** Asks for the current consistency of reads. */
        record Reads() implements OfConnection {
        }

        /** Sets which requests get a reply (CLIENT REPLY). */
        enum Replies implements OfConnection {
            /** Every request gets a reply. */
            ON,
            /** No request gets a reply until the next ON. */
            OFF,
            /** This request and the next get no reply. */
            SKIP
        }

        /** Selects a database; {@code exists} is true only for database 0. */
        record Select(boolean exists) implements OfConnection {
        }

        /** Restores the settings of a new connection. */
        record Reset() implements OfConnection {
        }
    }
}
