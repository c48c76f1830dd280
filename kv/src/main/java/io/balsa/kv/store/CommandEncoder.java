package io.balsa.kv.store;

import io.balsa.kv.wire.AsUserEncoder;
import io.balsa.kv.wire.ChangeUsersEncoder;
import io.balsa.kv.wire.CloseSessionEncoder;
import io.balsa.kv.wire.ExecuteEncoder;
import io.balsa.kv.wire.MessageHeaderEncoder;
import io.balsa.kv.wire.OpenSessionEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes log commands (kv.xml) into one reused buffer. The class is not thread-safe. */
public final class CommandEncoder {
    private static final int INITIAL_BYTES = 256;
    /** The next {@code execute} replaces a buffer that has grown beyond this size with a small one. */
    private static final int KEPT_BYTES = 64 << 10;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final OpenSessionEncoder open = new OpenSessionEncoder();
    private final CloseSessionEncoder close = new CloseSessionEncoder();
    private final ExecuteEncoder execute = new ExecuteEncoder();
    private final AsUserEncoder asUser = new AsUserEncoder();
    private Caller caller = Caller.ANONYMOUS;
    private MutableDirectBuffer buffer = new ExpandableArrayBuffer(INITIAL_BYTES);

    /** Returns the buffer that holds the last encoded command at offset 0. It is valid until the next encoding. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Sets the caller that {@link #open}, {@link #close} and {@link #execute} name from now on. */
    public void actFor(Caller next) {
        caller = next;
    }

    /** Writes the prefix that names the caller, unless that is anonymous, and returns the offset of the command. */
    private int writeCallerPrefix() {
        return caller.isAnonymous() ? 0
            : asUser.wrapAndApplyHeader(buffer, 0, header).user(caller.user()).password(caller.password()).limit();
    }

    /** Encodes a change of users, without the prefix that names the caller, and returns its length. */
    public int change(UsersChange change) {
        final byte[] bytes = change.bytes();
        return new ChangeUsersEncoder().wrapAndApplyHeader(buffer, 0, header).putChange(bytes, 0, bytes.length).limit();
    }

    /** Encodes the opening of a session, and returns the encoded length. */
    public int open() {
        open.wrapAndApplyHeader(buffer, writeCallerPrefix(), header);
        return open.limit();
    }

    /** Encodes the closing of session {@code client}, and returns the encoded length. */
    public int close(long client) {
        close.wrapAndApplyHeader(buffer, writeCallerPrefix(), header).client(client);
        return close.limit();
    }

    /**
     * Encodes {@code command} as number {@code sequence} of session {@code client}, and returns the encoded length.
     *
     * @param acknowledged the client has the replies up to and including this number, so the store may drop them
     */
    public int execute(long client, long sequence, long acknowledged, Command command) {
        if (buffer.capacity() > KEPT_BYTES) {
            // One large value must not cost its connection that much memory for good.
            buffer = new ExpandableArrayBuffer(INITIAL_BYTES);
        }
        execute.wrapAndApplyHeader(buffer, writeCallerPrefix(), header)
            .client(client)
            .sequence(sequence)
            .acknowledged(acknowledged)
            .number(command.number())
            .op(command.op());
        final ExecuteEncoder.ArgumentsEncoder arguments = execute.argumentsCount(command.arguments().size());
        for (final byte[] argument : command.arguments()) {
            arguments.next().putBytes(argument, 0, argument.length);
        }
        return execute.limit();
    }
}
