package io.balsa.kv.resp;

import java.util.List;
import java.util.OptionalInt;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Command;
import io.balsa.raft.Change;
import io.balsa.raft.Reading;

/** What a client asks of the node it is connected to. */
public sealed interface Request permits Request.Immediate, Request.Plain, Request.InSession, Request.Keys,
    Request.OfTransaction, NodeRequest,
    Request.Scan, Request.OfSnapshots, Request.OfGroup, Request.Control, Request.OfConnection, AccessRequest {
    /** Answered without asking anybody. */
    record Immediate(KvReply reply) implements Request {
    }

    /** For the leader; writes run under a session of this node. */
    record Plain(Call call) implements Request {
    }

    /** For the leader, under a session of the client. */
    record InSession(long client, long sequence, long acknowledged, Command command) implements Request {
    }

    /** All keys that match a pattern, if they are not too many. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Keys(byte[] pattern) implements Request {
    }

    /** One step through the keys; {@code type} is in upper case, or null for all types. */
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

    /** About this node's snapshots: answered by it alone, once everything before it is answered. */
    sealed interface OfSnapshots extends Request {
        /** To take one that holds entry {@code atLeast} and all before it, and to say what it is. */
        record Take(long atLeast) implements OfSnapshots {
        }

        /** Some bytes of the state in one that was taken. */
        record Fetch(long index, long offset) implements OfSnapshots {
        }

        /** As other stores call it: taken when this is answered. */
        record Save() implements OfSnapshots {
        }

        /** Likewise, and begun when this is answered. */
        record SaveInBackground() implements OfSnapshots {
        }
    }

    /** About the members of the group and its leader: answered by that one alone, after everything before it. */
    sealed interface OfGroup extends Request {
        /** Who belongs to it. */
        record Members() implements OfGroup {
        }

        /** Others are to belong to it. */
        record Alter(Change change) implements OfGroup {
        }

        /** Another one is to lead; empty: any. */
        record MoveLeader(OptionalInt to) implements OfGroup {
        }
    }

    /** About the node or the connection. */
    enum Control implements Request {
        STATUS, NODES, AGE, DIRECT, SHARED, QUIT
    }

    /** Changes what the next requests on this connection mean, or asks what was said about it before. */
    sealed interface OfConnection extends Request {
        /** A number that no other connection of this node has. */
        record Id() implements OfConnection {
        }

        /** The name that the client gave itself. */
        record Name() implements OfConnection {
        }

        /** The client gives itself a name; an empty one takes it back. */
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

        /** The client names its library, or the version of that. */
        record Library(boolean isVersion, String text) implements OfConnection {
        }

        /** The reads that follow are served in this way. */
        record SwitchReads(Reading reading) implements OfConnection {
        }

        /** How reads are served. */
        record Reads() implements OfConnection {
        }

        /** Which requests are answered. */
        enum Replies implements OfConnection {
            /** All. */
            ON,
            /** None, until the next ON. */
            OFF,
            /** All but this one and the next. */
            SKIP
        }

        /** The requests that follow are about the keys of another database, or of the one there is. */
        record Select(boolean exists) implements OfConnection {
        }

        /** All is as on a new connection. */
        record Reset() implements OfConnection {
        }
    }
}
