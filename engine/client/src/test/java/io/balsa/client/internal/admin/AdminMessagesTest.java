package io.balsa.client.internal.admin;

import static io.balsa.client.internal.admin.SentAdminMessages.CHANGES;
import static io.balsa.client.internal.admin.SentAdminMessages.OFFER;
import static io.balsa.client.internal.admin.SentAdminMessages.SURVEY;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.aeron.shared.ClientGrant.Right;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages of administration come back equal, and damaged ones are refused. */
class AdminMessagesTest {
    private static final Survey WITH_VERSIONS = new Survey(SURVEY.fence(), SURVEY.status(),
        Optional.of(new Versions(2, 0xFFFF, Map.of(7, new Versions.Member(3, 0xFFFE, 4)), OptionalInt.of(1))));

    @Test
    void eachComesBackEqual() {
        assertEquals(SURVEY, Survey.decode(SURVEY.encode()));
        assertEquals(OFFER, BackupOffer.decode(OFFER.encode()));
        CHANGES.forEach(change -> assertEquals(change, WantedChange.decode(change.encode())));
    }

    @Test
    void theVersionsFollowTheFieldsOfTheSurvey() {
        assertEquals(HexFormat.of().formatHex(SURVEY.encode()) + "12000000" + "0200ffff010000000100"
            + "07000300feff0400", HexFormat.of().formatHex(WITH_VERSIONS.encode()));
        assertEquals(WITH_VERSIONS, Survey.decode(WITH_VERSIONS.encode()));
        damage(VersionsField.encode(WITH_VERSIONS.versions().orElseThrow()), VersionsField::decode);
        final WantedChange raise = new WantedChange.OfVersion(0xFFFF);
        assertEquals(raise, WantedChange.decode(raise.encode()));
    }

    /** The first clients read the recorded message, which is of level 5, and pass over what follows. */
    @Test
    void aboveLevelFiveAStatusBeginsWithTheRecordedOne() throws IOException {
        final byte[] recorded = Files.readAllLines(Path.of("src/test/resources/4245c61a/messages.txt")).stream()
            .filter(line -> line.startsWith("status ")).map(line -> HexFormat.of().parseHex(line.split(" ")[1]))
            .findFirst().orElseThrow();
        for (final Membership members : aboveLevelFive()) {
            final RaftStatus old = SURVEY.status();
            final Survey survey = new Survey(SURVEY.fence(), new RaftStatus(old.nodeId(), old.role(), old.term(),
                old.leaderId(), old.lastIndex(), old.durableIndex(), old.commitIndex(), old.appliedIndex(), old.voter(),
                old.clusterId(), old.durability(), old.quorumTrouble(), old.elections(), old.peers(),
                old.framesDropped(), old.sendsRefused(), old.snapshots(), old.stateCheck(), old.slowApplies(),
                old.stages(), old.failure(), new Membership.Entry(old.members().index(), members), old.removed()),
                Optional.empty());
            assertArrayEquals(recorded, Arrays.copyOf(StatusMessage.encode(survey.status()), recorded.length));
            assertEquals(survey, Survey.decode(survey.encode()));
            damage(survey.encode(), Survey::decode);
        }
    }

    @Test
    void aboveLevelFiveTheResultOfAChangeBeginsWithThatOfLevelFive() {
        final byte[] old = JobAnswer.done(7, SURVEY.status().members().membership().encode()).encode();
        for (final Membership members : aboveLevelFive()) {
            final ChangeOutcome.Done done = new ChangeOutcome.Done(7, members);
            final byte[] sent = JobAnswer.changed(done).encode();
            assertArrayEquals(old, Arrays.copyOf(sent, old.length));
            assertEquals(done, JobAnswer.decode(sent).change());
        }
    }

    /** Some have a version, and the last are of a level that this release does not know. */
    private static List<Membership> aboveLevelFive() {
        return IntStream.rangeClosed(Levels.LEADER_POLICY + 1, Levels.newest() + 1)
            .mapToObj(level -> SURVEY.status().members().membership().withLevel(level)
                .withFounding(level < Levels.FOUNDING ? Membership.NO_FOUNDING : -9))
            .flatMap(members -> members.level() < Levels.VERSIONS ? Stream.of(members)
                : Stream.of(members, members.withVersion(1), members.withVersion(0xFFFF)))
            .toList();
    }

    /** A client begins with one operation, so its own calls never show the rights of those that follow. */
    @Test
    void eachOperationHasItsRight() {
        assertEquals(List.of(Right.ADMIN), Stream.of(AdminOperations.STATUS, AdminOperations.SURVEY,
            AdminOperations.CHANGE, AdminOperations.HAND_OVER, AdminOperations.SNAPSHOT)
            .map(PortOperation::right).distinct().toList());
        assertEquals(List.of(Right.BACKUP), Stream.of(AdminOperations.BACKUP_READ, AdminOperations.BACKUP_OPEN,
            AdminOperations.BACKUP_CHUNK, AdminOperations.BACKUP_CLOSE).map(PortOperation::right).distinct().toList());
    }

    @Test
    void whatNoMembershipCanHoldIsNotSent() {
        assertThrows(IllegalArgumentException.class, () -> AdminLab.lease(-1));
        assertThrows(IllegalArgumentException.class, () -> new WantedChange.OfVersion(0));
        assertThrows(IllegalArgumentException.class, () -> new WantedChange.OfVersion(0x10000));
        assertThrows(IllegalArgumentException.class, () -> new WantedChange.OfPriorities(Map.of(0, 256)));
        assertThrows(IllegalArgumentException.class,
            () -> new WantedChange.OfMembers(Change.add(1, "x".repeat(256))).encode());
    }

    @Test
    void damageIsRefusedInOneLine() {
        damage(SURVEY.encode(), Survey::decode);
        damage(OFFER.encode(), BackupOffer::decode);
        damage(JobAnswer.PENDING.encode(), JobAnswer::decode);
        for (final WantedChange change : CHANGES) {
            damage(new JobRequest(1, SURVEY.fence(), 2, change.encode()).encode(),
                bytes -> WantedChange.decode(JobRequest.decode(bytes).change()));
        }
    }

    @Test
    @Tag("fuzz")
    void anyBytesAreReadOrRefused() {
        fuzz("admin-survey", Survey::decode, List.of(SURVEY.encode(), WITH_VERSIONS.encode()));
        fuzz("admin-offer", BackupOffer::decode, List.of(OFFER.encode()));
        fuzz("admin-answer", JobAnswer::decode, List.of(JobAnswer.PENDING.encode()));
        fuzz("admin-request", bytes -> WantedChange.decode(JobRequest.decode(bytes).change()),
            CHANGES.stream().map(change -> new JobRequest(1, SURVEY.fence(), 2, change.encode()).encode()).toList());
    }

    private static void fuzz(String name, Consumer<byte[]> reader, List<byte[]> samples) {
        Fuzzer.of(name, input -> {
            reader.accept(input);
            return true;
        }).refusal(RaftException.class).refusal(IllegalArgumentException.class).run(samples, 2_000);
    }

    /** Cuts the message at each byte, and changes each byte. */
    private static void damage(byte[] sound, Consumer<byte[]> reader) {
        for (int place = 0; place < sound.length; place++) {
            final byte[] cut = Arrays.copyOf(sound, place);
            assertThrows(RaftException.class, () -> reader.accept(cut));
            for (final int value : new int[] {0, 1, 0x7F, 0x80, 0xFF}) {
                final byte[] changed = sound.clone();
                changed[place] = (byte) value;
                try {
                    reader.accept(changed);
                } catch (RaftException | IllegalArgumentException refusal) {
                    assertTrue(refusal.getMessage().lines().count() == 1, refusal.getMessage());
                }
            }
        }
    }
}
