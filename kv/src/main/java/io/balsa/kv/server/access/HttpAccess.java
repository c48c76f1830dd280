package io.balsa.kv.server.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.monitor.Access;

/**
 * Admits the store's users to the HTTP port, with the pace of logins of the RESP port. That port shows no data, so
 * other hosts may use it as a user without a password.
 */
public record HttpAccess(Logins access, KvStateMachine machine, Router router, long requestTimeoutNs)
    implements Access {
    @Override
    public Verdict check(Client client) throws InterruptedException {
        if (access.protection().requiresCertificates() && !client.hasCertificate()) {
            return Verdict.NEEDS_CERTIFICATE;
        }
        // On another thread, so that abandoning a request does not shorten the pause after a wrong password.
        final FutureTask<Verdict> verdict =
            new FutureTask<>(() -> client.login().map(login -> logIn(login, client)).orElseGet(this::anonymous));
        Thread.ofVirtual().name("http-login").start(verdict);
        try {
            return verdict.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private Verdict anonymous() {
        if (!router.usersAreConfirmed() && !access.users().refresh()) {
            return Verdict.UNKNOWN;
        }
        return machine.users().knows(Caller.ANONYMOUS) ? Verdict.ALLOWED : Verdict.NEEDS_LOGIN;
    }

    private Verdict logIn(Login login, Client client) {
        if (!access.users().refresh()) {
            return Verdict.UNKNOWN;
        }
        final String asInResp = new String(login.password().getBytes(UTF_8), ISO_8859_1); // one char for each byte
        try {
            return access.passwords().check(machine.users(), login.user(), asInResp,
                Origin.of(client.address(), InetAddress.getLoopbackAddress()),
                System.nanoTime() + requestTimeoutNs).isPresent() ? Verdict.ALLOWED : Verdict.NEEDS_LOGIN;
        } catch (TimeoutException e) {
            return Verdict.UNKNOWN;
        }
    }
}
