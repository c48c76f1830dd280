package io.balsa.monitor;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.monitor.shared.JobProgress;
import io.balsa.monitor.shared.StoreUsage;
import io.balsa.monitor.shared.WorkerLoad;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.Browser;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the page in Chromium. Screenshots are left in {@code target/screenshots}. */
@Tag("system")
class PageTest {
    private static final StateMachine<Long> MACHINE = (index, term, command, offset, length) -> index;

    @TempDir
    private static Path scratch;
    private static Browser browser;
    @TempDir
    private Path dir;
    private final List<Watched> nodes = new ArrayList<>();

    @BeforeAll
    static void startBrowser() throws IOException {
        browser = Browser.start(scratch);
    }

    @AfterAll
    static void closeBrowser() {
        CloseHelper.close(browser);
    }

    @AfterEach
    void closeNodes() {
        browser.open(URI.create("about:blank"));
        CloseHelper.closeAll(nodes);
        assertEquals(List.of(), browser.errors().stream()
            .filter(error -> !error.matches(".*\"source\":\"network\".*/state\\?.*")).toList());
        assertEquals(List.of(), browser.requests().stream()
            .filter(url -> !url.startsWith("http://127.0.0.1:") && !url.startsWith("data:")).toList());
    }

    @Test
    @Tag("slow")
    void oneLoginShowsAllMembersAndThePageOutlivesTheLeaderThatServedIt() throws IOException {
        final int port = FreePorts.neighbours(9);
        IntStream.range(0, 3).forEach(id -> nodes.add(Watched.start(id, 3, port, dir, MACHINE, true)));
        nodes.forEach(each -> each.http().serve(each.monitor(),
            client -> client.login().equals(Optional.of(new Access.Login("ops", "señal")))
                ? Access.Verdict.ALLOWED : Access.Verdict.NEEDS_LOGIN));
        final Watched leader = nodes.getFirst();
        Poll.await("node 0 leads", () -> {
            nodes.forEach(each -> each.node().handOver(OptionalInt.of(0), PATIENCE));
            return leader.node().propose(new byte[1], PATIENCE) instanceof Outcome.Committed;
        });
        browser.resize(1200, 900);
        browser.open(URI.create(leader.http().url()));
        await("#verdict", "Sign in");
        signIn("wrong");
        await("#detail", "Wrong user or password");
        browser.screenshot(Path.of("target/screenshots/login.png"));
        signIn("señal");
        await("#detail", "All 3 members are in step");
        await("#node-2", "iB free");
        Poll.await("the page shows a stage", () -> { // stages forget a command after some seconds
            nodes.forEach(each -> each.node().propose(new byte[1], PATIENCE));
            return browser.text("#stage-follower_force").endsWith("s");
        });
        browser.click("#stage-commit");
        await("#stage", "to a majority");

        nodes.removeFirst().close();
        await("#verdict", "Node [12] leads");
        await("#node-0", "Lost: does not answer the leader");
        await("#verdict", "^Node 0 is lost");
        await("title", "^Node 0 is lost");
        await("#events", "Gets no answer from node 0");
        await("#elections", "Node [12] leads[^]*after the loss was noticed[^]*Node 0 leads");
        assertTrue(Integer.parseInt(browser.evaluate("document.querySelectorAll('.lane:has(span)').length")) >= 2);

        nodes.removeFirst().close();
        await("#verdict", "No leader: writes and linearizable reads are refused");
        await("#detail", "Lost: node 0, node 1");
        await("#node-1 .state.bad", "Lost");
        await("#events", "Knows no leader");
        browser.screenshot(Path.of("target/screenshots/no-leader.png"));
        nodes.removeFirst().close();
        await("#verdict", "No member answers");
    }

    @Test
    void anElectionShowsItsLengthHoweverShort() {
        final Watched node = Watched.alone(dir, MACHINE, true);
        nodes.add(node);
        final History history = node.ready().monitor().history();
        history.onEvent(new RaftEvent.LeaderChanged(1, 0, 7, Duration.ofNanos(400_000)), Instant.now());
        history.onEvent(new RaftEvent.LeaderChanged(2, 1, 8, Duration.ofMillis(250)), Instant.now());

        browser.open(URI.create(node.http().url()));
        await("#elections", "term 8, elected 250.ms after the loss[^]*term 7, elected less than 1 ms after the loss");
    }

    @Test
    void jobsFitAPhoneInTheDarkAndTheirNamesStayText() throws IOException {
        nodes.add(Watched.alone(dir, MACHINE, true));
        final List<JobProgress.Phase> phases =
            List.of(new JobProgress.Phase("Map", 40, 10, 4, 1), new JobProgress.Phase("Reduce", 8, 0, 0, 0));
        try (Monitor monitor = Monitor.of(nodes.getFirst().node()).jobs(() -> List.of(
            new JobProgress("1", "grep", "failed", "cannot read /" + "x".repeat(90), 3_000, 0, phases),
            new JobProgress("2", "<i>count</i>", "running", "", 20_000, 60_000, phases)))
            .workers(() -> Optional.of(List.of(new WorkerLoad("7@<i>" + "x".repeat(90), 4, 1, 0)))).start()) {
            browser.resize(360, 900);
            browser.open(URI.create(nodes.getFirst().http().serve(monitor, Access.OPEN).url()));
            await("#jobs", "<i>count<.i>[^]*about 60 s left[^]*Map 10 of 40 · 4 running");
            await("#workers", "7@<i>x+ · 4 running · 1 failed");

            browser.await("document.documentElement.scrollWidth <= innerWidth");
            final String background = "getComputedStyle(document.documentElement).backgroundColor";
            browser.setDark(false);
            final String light = browser.evaluate(background);
            browser.setDark(true);
            assertNotEquals(light, browser.evaluate(background));
            browser.screenshot(Path.of("target/screenshots/jobs.png"));
        }
    }

    @Test
    void aFullStoreShowsOnAPhoneAndItsNameStaysText() throws IOException {
        nodes.add(Watched.alone(dir, MACHINE, true));
        final AtomicReference<StoreUsage> store =
            new AtomicReference<>(new StoreUsage(1_234_567, 159 << 20, 160 << 20, true, 12));
        try (Monitor monitor = Monitor.of(nodes.getFirst().node()).store(store::get)
            .clusterName("<i>orders</i>" + "x".repeat(90)).start()) {
            browser.resize(360, 900);
            browser.open(URI.create(nodes.getFirst().http().serve(monitor, Access.OPEN).url()));
            await("#verdict", "The store is full: writes that add data are refused");
            await("#store", "1,234,567[^]*12[^]*99%[^]*159 MiB of 160 MiB");
            await("#events", "The store is full");
            await("#cluster", "<i>orders<.i>");
            assertEquals("true", browser.evaluate("document.documentElement.scrollWidth <= innerWidth"));
            assertEquals("true", browser.evaluate("""
                (row => {
                  const height = row.offsetHeight;
                  row.lastChild.textContent = '24.9 ms';
                  return row.offsetHeight === height && row.lastChild.scrollWidth === row.lastChild.clientWidth;
                })(document.querySelector('#stage-total'))"""), "a figure keeps to one line");
            browser.screenshot(Path.of("target/screenshots/full.png"));
            store.set(new StoreUsage(1, 1 << 20, 160 << 20, false, 12));
            await("#verdict", "Node 0 leads");
        }
    }

    @Test
    void aDifferenceOfStatesShowsAsTextAndBlamesNoMember() throws IOException {
        nodes.add(Watched.alone(dir, MACHINE, true).ready());
        final AtomicReference<Optional<String>> difference = new AtomicReference<>(Optional.of(
            "the members' states differ after entry 2246, in <i>carts</i>: nodes [0, 2] against [1]"));
        try (Monitor monitor = nodes.getFirst().monitorWith(difference::get)) {
            browser.resize(1200, 900);
            browser.open(URI.create(nodes.getFirst().http().serve(monitor, Access.OPEN).url()));
            await("#verdict.warn", "^The members. states differ. Node 0 leads");
            await("#difference", "entry 2246, in <i>carts<.i>: nodes .0, 2. against .1.");
            await("#node-0 .state.good", "In step");
            browser.screenshot(Path.of("target/screenshots/difference.png"));

            difference.set(Optional.empty());
            await("#verdict.good", "^Node 0 leads");
            assertEquals("true", browser.evaluate("document.querySelector('#difference').hidden"));
        }
    }

    private static void signIn(String password) {
        browser.type("[name=user]", "ops");
        browser.type("[name=password]", password);
        browser.click("#login button");
    }

    private static void await(String selector, String pattern) {
        browser.await("/" + pattern + "/.test(document.querySelector('" + selector + "')?.innerText)");
    }
}
