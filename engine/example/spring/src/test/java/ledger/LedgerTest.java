package ledger;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Type;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;

/** Runs three services, and uses them over HTTP. */
class LedgerTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path dir;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<ConfigurableApplicationContext> services = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final List<RaftNode<?>> nodes = new ArrayList<>();
    private final Map<String, Long> bookingsTaken = new ConcurrentHashMap<>();
    private volatile boolean closing;

    @AfterEach
    void closeAll() {
        services.forEach(ConfigurableApplicationContext::close);
        http.close();
    }

    @Test
    void servesReportsAndShutsDownWithoutAnUnknownOutcome() throws Exception {
        startAll(FreePorts.neighbours(6), true);
        assertEquals("{\"booked\":true,\"balance\":5}", book(0, "ada", 5).body());
        assertEquals(409, book(1, "ada", -6).statusCode());
        assertEquals("5", get(2, "/accounts/ada").body());
        assertTrue(get(0, "/actuator/prometheus").body().lines()
            .anyMatch(line -> line.startsWith("raft_") && line.contains("group=\"ledger\"")));

        final int leader =
            await().atMost(PATIENCE).until(() -> nodes.getFirst().leadership().leaderId(), id -> id >= 0);
        final AtomicLong booked = new AtomicLong();
        final List<CompletableFuture<Long>> clients = IntStream.range(0, 8).mapToObj(i -> CompletableFuture
            .supplyAsync(() -> bookUntilGone(leader, "client" + i, booked), Thread.ofPlatform()::start)).toList();
        await().atMost(PATIENCE).until(() -> booked.get() >= 100);
        closing = true;
        services.get(leader).close();
        final int survivor = (leader + 1) % 3;
        for (int i = 0; i < clients.size(); i++) {
            final String account = "client" + i;
            final long answered = clients.get(i).join();
            final long taken = bookingsTaken.getOrDefault(account, 0L);
            assertEquals(Long.toString(taken), get(survivor, "/accounts/" + account).body(), "each is booked once");
            // Tomcat's shutdown can cut an answer after the controller has returned it.
            assertTrue(taken == answered || taken == answered + 1, taken + " taken, " + answered + " answered");
        }

        final int failed = (leader + 2) % 3;
        nodes.get(failed).close();
        awaitStatus(failed, "/actuator/health/liveness", 503);
        awaitStatus(survivor, "/actuator/health/readiness", 503);
        assertEquals(200, get(survivor, "/actuator/health/liveness").statusCode(), "a restart would not help");
    }

    @Test
    void aKeyBooksOnceAtAnyMemberAndAfterRestarts() throws Exception {
        final int firstPort = FreePorts.neighbours(6);
        startAll(firstPort, true);
        final String receipt = "{\"booked\":true,\"balance\":5}";
        IntStream.range(0, 12)
            .mapToObj(i -> http.sendAsync(booking(i % 3, "ada", 5, "first"), HttpResponse.BodyHandlers.ofString()))
            .toList().forEach(answer -> assertEquals(receipt, answer.join().body()));
        assertEquals(409, book(0, "ada", -6, "second").statusCode());
        assertEquals(200, book(0, "ada", 10).statusCode(), "a booking without a key needs no room in the table");

        nodes.getFirst().takeSnapshot().join(); // the others replay their logs
        services.forEach(ConfigurableApplicationContext::close);
        startAll(firstPort, false);
        for (int id = 0; id < 3; id++) {
            final HttpResponse<String> full = book(id, "ada", 1, "third");
            assertEquals(429, full.statusCode());
            assertTrue(full.body().contains("ledger.keys.max"), full.body());
            assertEquals(422, book(id, "ada", 6, "first").statusCode());
            assertEquals(422, book(id, "bob", 5, "first").statusCode());
            assertEquals(receipt, book(id, "ada", 5, "first").body());
            assertEquals(409, book(id, "ada", -6, "second").statusCode(), "the first answer stays");
        }
        for (String key : List.of("", "two words", "k".repeat(256))) {
            assertEquals(400, book(0, "ada", 1, key).statusCode(), key);
        }
        assertEquals(400, book(0, "ada", 5, "first", "second").statusCode());
        assertEquals(413, book(0, "a".repeat(256), 1, "third").statusCode());
        assertEquals("15", get(1, "/accounts/ada").body());
    }

    @Test
    void onlyABookingWithoutEffectInvitesARepetition() {
        assertEquals(503, statusOf(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER)));
        assertEquals(413, statusOf(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.TOO_LARGE)));
        assertEquals(500, statusOf(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.TIMEOUT)));
    }

    private static int statusOf(SubmitOutcome<?> failure) {
        return AccountsController.statusOf(failure).value();
    }

    private void startAll(int firstPort, boolean isNew) {
        List.of(services, urls, nodes).forEach(List::clear);
        IntStream.range(0, 3).forEach(id -> start(id, firstPort, isNew));
        IntStream.range(0, 3).forEach(id -> awaitStatus(id, "/actuator/health/readiness", 200));
    }

    private void start(int id, int firstPort, boolean isNew) {
        final List<String> arguments = new ArrayList<>(List.of("--server.port=0", "--ledger.id=" + id,
            "--ledger.dir=" + dir.resolve("member" + id), "--ledger.first-start=" + isNew, "--ledger.keys.max=2"));
        for (int member = 0; member < 3; member++) {
            arguments.add("--ledger.members." + member + "=127.0.0.1:" + (firstPort + 2 * member));
        }
        final SpringApplication application = new SpringApplication(Ledger.class);
        application.addInitializers(context -> context.getBeanFactory().registerSingleton("count", new BookingCount()));
        final ConfigurableApplicationContext service = application.run(arguments.toArray(String[]::new));
        services.add(service);
        urls.add("http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port"));
        nodes.add(service.getBean(LedgerNode.class).raft());
    }

    /** Returns the number of answers; each must show that every booking so far was applied once. */
    private long bookUntilGone(int id, String account, AtomicLong booked) {
        long answered = 0;
        try {
            while (true) {
                final HttpResponse<String> answer = book(id, account, 1);
                if (closing && answer.statusCode() == 400) { // Tomcat has stopped reading the request
                    return answered;
                }
                assertEquals(200, answer.statusCode(), answer.body());
                answered++;
                assertEquals("{\"booked\":true,\"balance\":" + answered + "}", answer.body());
                booked.incrementAndGet();
            }
        } catch (IOException gone) {
            return answered;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitStatus(int id, String path, int status) {
        await(path + " of " + id).atMost(PATIENCE).until(() -> get(id, path).statusCode() == status);
    }

    private HttpResponse<String> book(int id, String account, long amount, String... keys)
        throws IOException, InterruptedException {
        return http.send(booking(id, account, amount, keys), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest booking(int id, String account, long amount, String... keys) {
        final String booking = "{\"account\":\"" + account + "\",\"amount\":" + amount + "}";
        final HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(urls.get(id) + "/bookings"))
            .header("Content-Type", "application/json");
        List.of(keys).forEach(key -> request.header("Idempotency-Key", key));
        return request.POST(HttpRequest.BodyPublishers.ofString(booking)).build();
    }

    private HttpResponse<String> get(int id, String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create(urls.get(id) + path)).build(),
            HttpResponse.BodyHandlers.ofString());
    }

    /** Counts the bookings of each account that Tomcat has read and passes to the controller. */
    @ControllerAdvice
    private final class BookingCount extends RequestBodyAdviceAdapter {
        @Override
        public boolean supports(MethodParameter parameter, Type type, Class<? extends HttpMessageConverter<?>> reader) {
            return type == Accounts.Booking.class;
        }

        @Override
        public Object afterBodyRead(Object body, HttpInputMessage request, MethodParameter parameter, Type type,
                                    Class<? extends HttpMessageConverter<?>> reader) {
            bookingsTaken.merge(((Accounts.Booking) body).account(), 1L, Long::sum);
            return body;
        }
    }
}
