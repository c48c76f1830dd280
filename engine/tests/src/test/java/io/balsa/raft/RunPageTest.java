package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.Browser;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.page.GoldenPlay;
import io.balsa.raft.testkit.internal.page.NodeState;
import io.balsa.raft.testkit.internal.page.Recording;
import io.balsa.raft.testkit.page.RunPage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses pages in Chromium as a reader does. Screenshots are left in {@code target/screenshots}. */
@Tag("slow")
class RunPageTest {
    @TempDir
    private static Path dir;
    private static Browser browser;

    @BeforeAll
    static void startBrowser() throws IOException {
        browser = Browser.start(dir);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void thePageHadNoErrorAndLoadedNothingElse() {
        assertEquals(List.of(), browser.errors());
        assertEquals(List.of(), browser.requests().stream().filter(url -> !url.matches("file:.*\\.html")).toList());
    }

    @Test
    void figure8CanBeSteppedSearchedAndPlayed() throws IOException {
        open(GoldenPlay.pageOf("figure 8",
            Files.readString(RecordedRunsTest.PLAYS.resolve("figure-8-old-terms-are-not-counted.txt"))));
        assertEquals("12,12,1,1,13", logs());
        browser.click("#step");
        assertShows("tbody", "s1 candidate, term 4");
        assertShows("#story", "(c) s1 leads term 4");
        browser.press("ArrowLeft");
        assertEquals("step 0", browser.text("#clock"));
        browser.click("#leader");
        assertShows("tbody", "s1 leader, term 4");
        screenshot("play");

        browser.type("#search", "s3 truncate");
        browser.press("Enter");
        assertEquals("1 of 1", browser.text("#found"));
        assertEquals("12,12,13,1,13", logs());
        assertEquals("2", browser.evaluate("document.querySelectorAll('td.conflict').length"));
        assertEquals("3", browser.text("td.memory"));

        browser.click("#play");
        browser.await("document.querySelector('#play').innerText === 'Play' && !document.querySelector('td.memory')");
    }

    @Test
    void theMessageOfAFailingSeedLeadsToItsViolation() throws IOException {
        final AtomicLong outside = new AtomicLong();
        final Simulation<Long> careless = Simulation.<Long>of(
            () -> (index, term, command, offset, length) -> index < 5 ? 0 : outside.incrementAndGet(),
            Registers::command).withGroupSizes(3);
        open(URI.create(assertThrows(Violation.class, () -> careless.run(1)).getMessage().split("\npage: ")[1]));
        assertShows("#verdict", "not deterministic");
        final String end = browser.text("#clock");
        browser.press("Home");
        assertEquals("0.000 ms", browser.text("#clock"));
        browser.click("#violation");
        assertEquals(end, browser.text("#clock"));
        assertShows("li.chosen", "not deterministic");
        assertShows("#verdict", browser.text("thead .blamed"));

        final String light = lanes();
        browser.setDark(true);
        browser.await("document.querySelector('#lanes').toDataURL() !== '" + light + "'");
        browser.resize(390, 1300);
        browser.await("document.documentElement.scrollWidth <= 390 && document.querySelector('#lanes').width < 390");
        screenshot("violation-phone");
    }

    @Test
    void aScriptedRunShowsItsFaultsAndAMomentCanBeLinked() throws IOException {
        try (SimLab<Long> lab = new SimLab<>(SimLab.Options.of(3), 1, server -> new Registers(), true)) {
            lab.sleep(1_000);
            lab.disconnect(1);
            lab.sleep(1_000);
            lab.crash(2);
            open(lab.page("lab"));
        }
        browser.click("#fault");
        assertShows("#story", "n1 is disconnected");
        for (final String control : List.of("#routine", "#linear", "#out")) {
            final String before = lanes();
            browser.click(control);
            assertNotEquals(before, lanes(), control);
        }
        browser.await("location.hash === '#t=1000000000'");
        browser.evaluate("location.hash = '#t=2000000000'");
        browser.await("document.querySelector('tbody').innerText.includes('n2 down')");
    }

    @Test
    void aRunThatIsTooLongKeepsItsEndAndItsTextsStayText() throws IOException {
        final Recording recording = new Recording(List.of("a", "b"), Recording.Unit.STEPS, 2);
        final int entry = recording.entry(Recording.NONE, 1, 7, "");
        recording.state(0, 0, new NodeState("leader", false, true, 7, 0, entry, 0, 1, 1));
        recording.state(0, 1, new NodeState("follower", false, true, 7, 0, Recording.NONE, 0, 0, 0));
        recording.end(2, 1, recording.send(1, 0, 1, Recording.Message.APPEND, 7, "early"), true);
        final String markup = "</script><i>ü</i>";
        recording.note(3, Recording.NONE, Recording.Note.VIOLATION, markup);
        open(recording.page(markup, markup));
        assertShows("#summary", "3 earlier events");
        assertEquals("7,", logs());
        assertShows("#events", markup);
    }

    private static void open(RunPage page) throws IOException {
        open(page.writeTo(Files.createTempFile(dir, "run", ".html")).toUri());
    }

    private static void open(URI page) {
        browser.setDark(false);
        browser.resize(1440, 900);
        browser.open(page);
        browser.await("document.querySelector('#clock').value");
    }

    /** Returns the terms in each node's log. */
    private static String logs() {
        return browser.evaluate("[...document.querySelectorAll('tbody tr')]"
            + ".map(row => [...row.querySelectorAll('td')].map(cell => cell.innerText).join(''))");
    }

    private static String lanes() {
        return browser.evaluate("document.querySelector('#lanes').toDataURL()");
    }

    private static void assertShows(String selector, String text) {
        assertTrue(browser.text(selector).contains(text), () -> browser.text(selector));
    }

    private static void screenshot(String name) throws IOException {
        browser.screenshot(Path.of("target", "screenshots", name + ".png"));
    }
}
