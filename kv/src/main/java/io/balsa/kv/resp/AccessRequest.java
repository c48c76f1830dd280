package io.balsa.kv.resp;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.kv.store.Caller;

/**
 * Asks to authenticate, or about users. Each is answered after all requests before it, and before the next is read.
 * Passwords and rules hold one character for each byte that the client sent, and stay out of {@code toString}.
 */
public sealed interface AccessRequest extends Request {
    /** {@code AUTH}; without a name, for the default user. */
    record Auth(Optional<String> user, String password) implements AccessRequest {
        @Override
        public String toString() {
            return "AUTH";
        }
    }

    /** {@code HELLO} with its options. If {@code protocol} is empty, the connection keeps its RESP version. */
    record Hello(OptionalInt protocol, Optional<Auth> auth, Optional<Request.OfConnection.Rename> rename)
        implements AccessRequest {
    }

    /** {@code BALSA.KEY}: asks for a random challenge, the first step of a login with the cluster key. */
    record Challenge() implements AccessRequest {
    }

    /**
     * {@code BALSA.KEY proof [challenge]}: answers the last challenge, and may ask for the node's proof in return; see
     * {@link KeyProof}.
     */
    record Proof(String proof, Optional<String> challenge) implements AccessRequest {
    }

    /** {@code BALSA.AS}: says that the sending node forwards the next requests on behalf of {@code caller}. */
    record ActAs(Caller caller) implements AccessRequest {
    }

    /** {@code ACL WHOAMI}. */
    record WhoAmI() implements AccessRequest {
    }

    /** {@code ACL GENPASS}. */
    record NewPassword(int bits) implements AccessRequest {
    }

    /** Shows or changes users; for admins. */
    sealed interface OfUsers extends AccessRequest {}

    /** {@code ACL SETUSER}. */
    record SetUser(String name, List<String> rules) implements OfUsers {
        @Override
        public String toString() {
            return "ACL SETUSER " + name;
        }
    }

    /** {@code ACL DELUSER}. */
    record DeleteUsers(List<String> names) implements OfUsers {
    }

    /** {@code ACL GETUSER}. */
    record GetUser(String name) implements OfUsers {
    }

    /** {@code ACL LIST}, or without rules {@code ACL USERS}. */
    record ListUsers(boolean withRules) implements OfUsers {
    }
}
