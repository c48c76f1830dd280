package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;

/**
 * Opens a client port and a cluster's link that both echo, and prints their addresses. It then reads those of another
 * such process, and prints whether both have echoed. The other one is the last release's, so keep these lines.
 */
final class EchoLinks {
    private static final String HOST = "127.0.0.1";
    private static final String KEY = "A".repeat(43) + "=";

    private EchoLinks() {
    }

    public static void main(String[] args) throws IOException {
        final Path dir = Path.of(args[0]);
        try (RequestLink port = RequestLink.openForClients(HOST, RequestLink.ANY_PORT, dir,
            Optional.of(ClientKeys.parse("ada " + KEY + " query")), (grant, request, reply) -> reply.send(request));
             RequestLink client = RequestLink.openAsClient(HOST, dir, Optional.of(ClientKey.parse(KEY)));
             RequestLink link = RequestLink.open(HOST, RequestLink.ANY_PORT, dir, (request, to) -> to.send(request));
             BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            System.out.println(port.address() + " " + link.address());
            final String[] others = input.readLine().split(" ", 2);
            System.out.println(echoes(client, others[0]) && echoes(link, others[1]));
            input.readLine();
        }
    }

    private static boolean echoes(RequestLink asker, String address) {
        final byte[] question = address.repeat(10_000).getBytes(UTF_8);
        return Arrays.equals(question, asker.ask(Endpoint.parse(address), question, Duration.ofMinutes(1)).join());
    }
}
