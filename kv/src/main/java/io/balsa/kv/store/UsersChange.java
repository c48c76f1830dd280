package io.balsa.kv.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

import io.balsa.kv.wire.ChangeUsersDecoder;
import io.balsa.kv.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/**
 * Sets and deletes users, provided that no other change came first. A repeated or late copy therefore does nothing, and
 * the rights that allowed the change still hold when it is applied.
 *
 * @param version the {@link Users#version()} that the change was made for
 * @param set     the users to add or replace, in the order of their names
 * @param deleted the names of the users to delete
 */
public record UsersChange(long version, List<User> set, List<String> deleted) {
    /**
     * Reads what {@link #bytes} wrote.
     *
     * @throws IllegalArgumentException when the bytes are something else
     */
    public static UsersChange of(byte[] bytes) {
        try {
            return UsersFormat.readChange(new SnapshotInput(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new IllegalArgumentException("not a change of users; use ACL SETUSER or ACL DELUSER", e);
        }
    }

    /** Tells whether a command in the log is a change of users. */
    public static boolean isCommand(DirectBuffer buffer, int offset, int length) {
        return length >= MessageHeaderDecoder.ENCODED_LENGTH
            && new MessageHeaderDecoder().wrap(buffer, offset).templateId() == ChangeUsersDecoder.TEMPLATE_ID;
    }

    public byte[] bytes() {
        return UsersFormat.bytes(this);
    }
}
