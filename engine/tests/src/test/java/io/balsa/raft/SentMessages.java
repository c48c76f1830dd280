package io.balsa.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

import io.balsa.raft.core.TermRuns;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.AppendPartEncoder;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeAnswerEncoder;
import io.balsa.raft.wire.ChangeKind;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ChangeRequestEncoder;
import io.balsa.raft.wire.ChangeVerdict;
import io.balsa.raft.wire.ClockDecoder;
import io.balsa.raft.wire.ClockEncoder;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestAnswerEncoder;
import io.balsa.raft.wire.DigestOutcome;
import io.balsa.raft.wire.DigestQuestionDecoder;
import io.balsa.raft.wire.DigestQuestionEncoder;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.ForwardDecoder;
import io.balsa.raft.wire.ForwardEncoder;
import io.balsa.raft.wire.ForwardRefusalDecoder;
import io.balsa.raft.wire.ForwardRefusalEncoder;
import io.balsa.raft.wire.ForwardRunDecoder;
import io.balsa.raft.wire.ForwardRunEncoder;
import io.balsa.raft.wire.GroupNoticeDecoder;
import io.balsa.raft.wire.GroupNoticeEncoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.InstallSnapshotEncoder;
import io.balsa.raft.wire.LeaderCountDecoder;
import io.balsa.raft.wire.LeaderCountEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.NoticeKind;
import io.balsa.raft.wire.ReadAnswerDecoder;
import io.balsa.raft.wire.ReadAnswerEncoder;
import io.balsa.raft.wire.ReadQuestionDecoder;
import io.balsa.raft.wire.ReadQuestionEncoder;
import io.balsa.raft.wire.ReadmissionDecoder;
import io.balsa.raft.wire.ReadmissionEncoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.RequestVoteEncoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.SnapshotResultEncoder;
import io.balsa.raft.wire.StandingHere;
import io.balsa.raft.wire.TermClockDecoder;
import io.balsa.raft.wire.TermClockEncoder;
import io.balsa.raft.wire.TimeoutNowDecoder;
import io.balsa.raft.wire.TimeoutNowEncoder;
import io.balsa.raft.wire.VoteDecoder;
import io.balsa.raft.wire.VoteEncoder;
import io.balsa.raft.wire.Wish;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes every message of {@code raft.xml} as a line of text. No two fields of one message are alike. */
final class SentMessages {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] COMMAND = {0x11, 0x22, 0x33};
    private static final byte[] VOTERS = {4, 0, 5, 0};
    /** The last release sets this bit, and no receiver reads it. */
    private static final long UNUSED_FORWARD_BIT = 1;

    private final MutableDirectBuffer frame = new UnsafeBuffer(new byte[1024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<String> lines = new ArrayList<>();

    private SentMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final SentMessages messages = new SentMessages();
        messages.sendHandshake();
        messages.elect();
        messages.append();
        messages.answer();
        messages.installSnapshot();
        messages.askTheLeader();
        messages.forward();
        messages.changeMembers();
        messages.compareStates();
        messages.tellOtherHosts();
        return messages.lines;
    }

    private void sendHandshake() {
        final HelloEncoder hello = new HelloEncoder().wrapAndApplyHeader(frame, 0, header);
        address(hello.envelope());
        hello.envelope().reserved(Credentials.HAS_SESSIONS | Credentials.HAS_SNAPSHOT_ROOM | Credentials.IS_FOUNDER
            | Credentials.COMPARES_STATES);
        hello.storeId(101).term(102).knownBoot(103).knownStore(104).keptTerm(105).keptIndex(106)
            .answer(BooleanType.YES).olderCopy(BooleanType.NO).lastLogIndex(107).lastLogTerm(108)
            .votes(BooleanType.YES).recovers(BooleanType.NO).countsWhen(CountsWhen.APPENDED)
            .speaks((short) 10).configurationIndex(109).wish(Wish.TO_BE_NAMED).standingHere(StandingHere.REMOVED)
            .leaderId(110).founding(111).firstState(FirstStateStage.BUILT_ON).firstIndex(112).firstHash(113)
            .firstChecksum(114).advertised("größe.example:7400").at("a.example:9000")
            .putVoters(VOTERS, 0, VOTERS.length)
            .leaderAt("b.example:9000");
        add("hello", hello.limit());
        final ReadmissionEncoder readmission = new ReadmissionEncoder().wrapAndApplyHeader(frame, 0, header);
        address(readmission.envelope());
        readmission.term(201).confirmedIndex(202);
        add("readmission", readmission.limit());
    }

    private void elect() {
        final RequestVoteEncoder request = new RequestVoteEncoder().wrapAndApplyHeader(frame, 0, header);
        address(request.envelope());
        request.term(301).lastLogIndex(302).lastLogTerm(303).preVote(BooleanType.YES).handOver(BooleanType.YES)
            .admits(304);
        add("request-vote", request.limit());
        final VoteEncoder vote = new VoteEncoder().wrapAndApplyHeader(frame, 0, header);
        address(vote.envelope());
        vote.term(401).granted(BooleanType.YES).preVote(BooleanType.NO);
        add("vote", vote.limit());
        final TimeoutNowEncoder timeout = new TimeoutNowEncoder().wrapAndApplyHeader(frame, 0, header);
        address(timeout.envelope());
        add("timeout-now", timeout.term(411).lastLogIndex(412).lastLogTerm(413).limit());
    }

    private void append() {
        final AppendEntriesEncoder heartbeat = appendEntries();
        heartbeat.entriesCount(0);
        add("heartbeat", heartbeat.limit());
        heartbeat.envelope().reserved(Outbox.STATES_DIFFER);
        add("heartbeat-states-differ", heartbeat.limit());
        final AppendEntriesEncoder append = appendEntries();
        append.entriesCount(2)
            .next().entryTerm(509).kind((byte) 0).putCommand(COMMAND, 0, 0)
            .next().entryTerm(510).kind((byte) 1).putCommand(COMMAND, 0, COMMAND.length);
        add("append-entries", append.limit());
        final AppendPartEncoder part = new AppendPartEncoder().wrapAndApplyHeader(frame, 0, header);
        address(part.envelope());
        part.term(601).round(602).prevLogIndex(603).prevLogTerm(604).leaderCommit(605).entryTerm(606)
            .commandLength(607).partOffset(608).kind((byte) 1).putPart(COMMAND, 0, COMMAND.length);
        add("append-part", part.limit());
    }

    private AppendEntriesEncoder appendEntries() {
        final AppendEntriesEncoder append = new AppendEntriesEncoder().wrapAndApplyHeader(frame, 0, header);
        address(append.envelope());
        return append.term(501).round(502).prevLogIndex(503).prevLogTerm(504).leaderCommit(505).agreedIndex(506)
            .agreedHash(507).durableIndex(508);
    }

    /** Lets an {@link Outbox} write the results, since it gives some of their fields a second meaning. */
    private void answer() {
        result("plain", peer -> {});
        result("backlog", peer -> peer.outbox.report().setAppliedIndex(600));
        result("ready-to-lead", peer -> peer.outbox.report().setReadyToLead(true));
        result("declines-offers", peer -> peer.outbox.report().setDeclinesOffers(true));
        result("disk-lag", peer -> peer.outbox.report().setDiskLag(1_000_001));
        result("disk-full", peer -> peer.outbox.report().setDiskFull(true));
        result("no-voter", peer -> peer.outbox.setVoting(false));
        result("hash", peer -> peer.checks.computed(707, 708));
        result("check-request", peer -> peer.checks.ask(1024));
    }

    /** Adds a success and a rejection, each of a follower that has applied all its entries before {@code change}. */
    private void result(String name, Consumer<ScriptedPeer> change) {
        final ScriptedPeer peer = new ScriptedPeer(4);
        peer.outbox.report().setAppliedIndex(706);
        change.accept(peer);
        add("success-" + name, peer.says(out -> out.appendSuccess(0, 701, 702, 703, 704)).getFirst());
        add("rejection-" + name,
            peer.says(out -> out.appendRejection(0, 701, 702, 705, 706, new TwoRuns())).getFirst());
    }

    private static final class TwoRuns implements TermRuns {
        @Override
        public int count() {
            return 2;
        }

        @Override
        public long termOf(int run) {
            return 709 + 2L * run;
        }

        @Override
        public long firstIndexOf(int run) {
            return 710 + 2L * run;
        }
    }

    private void installSnapshot() {
        final InstallSnapshotEncoder install = new InstallSnapshotEncoder().wrapAndApplyHeader(frame, 0, header);
        address(install.envelope());
        install.term(801).lastIncludedIndex(802).lastIncludedTerm(803).stateHash(804).contentHash(805).length(806)
            .position(807).putBytes(COMMAND, 0, COMMAND.length);
        add("install-snapshot", install.limit());
        final SnapshotResultEncoder result = new SnapshotResultEncoder().wrapAndApplyHeader(frame, 0, header);
        address(result.envelope());
        result.term(901).lastIncludedIndex(902).contentHash(903).position(904).written(905);
        add("snapshot-result", result.limit());
    }

    private void askTheLeader() {
        final ReadQuestionEncoder question = new ReadQuestionEncoder().wrapAndApplyHeader(frame, 0, header);
        address(question.envelope());
        add("read-question", question.number(401).limit());
        final ReadAnswerEncoder answer = new ReadAnswerEncoder().wrapAndApplyHeader(frame, 0, header);
        address(answer.envelope());
        add("read-answer", answer.number(501).readIndex(502).limit());
        final ClockEncoder clock = new ClockEncoder().wrapAndApplyHeader(frame, 0, header);
        address(clock.envelope());
        add("clock", clock.millis(601).limit());
        final TermClockEncoder termClock = new TermClockEncoder().wrapAndApplyHeader(frame, 0, header);
        address(termClock.envelope());
        add("term-clock", termClock.term(701).millis(702).countedMillis(703).limit());
    }

    private void forward() {
        final ForwardEncoder forward = new ForwardEncoder().wrapAndApplyHeader(frame, 0, header);
        address(forward.envelope()).reserved(UNUSED_FORWARD_BIT);
        add("forward",
            forward.ticket(701).entryLength(702).partOffset(703).putPart(COMMAND, 0, COMMAND.length).limit());
        final ForwardRunEncoder run = new ForwardRunEncoder().wrapAndApplyHeader(frame, 0, header);
        address(run.envelope()).reserved(UNUSED_FORWARD_BIT);
        add("forward-run", run.putEntries(COMMAND, 0, COMMAND.length).limit());
        final ForwardRefusalEncoder refusal = new ForwardRefusalEncoder().wrapAndApplyHeader(frame, 0, header);
        address(refusal.envelope());
        add("forward-refusal", refusal.origin(101).ticket(102).limit());
    }

    private void changeMembers() {
        for (final ChangeKind kind : EnumSet.range(ChangeKind.ADD, ChangeKind.PRIORITIES)) {
            add("change-request-" + kind,
                changeRequest().kind(kind).member(205).leaving(206).address("a.example:9000").limit());
        }
        final ChangeFields raise = ChangeFields.ofVersion(501);
        add("raise", changeRequest().kind(raise.kind()).member(raise.member()).leaving(raise.leaving())
            .address(raise.address()).limit());
        for (final ChangeVerdict verdict : EnumSet.range(ChangeVerdict.ASK_AGAIN, ChangeVerdict.REFUSED)) {
            final ChangeAnswerEncoder answer = new ChangeAnswerEncoder().wrapAndApplyHeader(frame, 0, header);
            address(answer.envelope());
            answer.term(301).ticket(302).number(303).verdict(verdict).wholeLength(304).partOffset(305)
                .putPart(COMMAND, 0, COMMAND.length);
            add("change-answer-" + verdict, answer.limit());
        }
    }

    private ChangeRequestEncoder changeRequest() {
        final ChangeRequestEncoder request = new ChangeRequestEncoder().wrapAndApplyHeader(frame, 0, header);
        address(request.envelope());
        return request.term(201).ticket(202).firstOpen(203).turn(204);
    }

    private void compareStates() {
        final DigestQuestionEncoder question = new DigestQuestionEncoder().wrapAndApplyHeader(frame, 0, header);
        address(question.envelope());
        question.term(101).serial(102).index(103).stateValues(104).comparedIndex(105).equalIndex(106)
            .differedIndex(107).warnedIndex(108).nodesCount(2).next().nodeId(109).side(110).next().nodeId(111).side(-1);
        add("digest-question", question.place("größe").putRuling(COMMAND, 0, COMMAND.length).limit());
        for (final DigestOutcome outcome : EnumSet.range(DigestOutcome.DIGESTED, DigestOutcome.WANTS_ROUND)) {
            final DigestAnswerEncoder answer = new DigestAnswerEncoder().wrapAndApplyHeader(frame, 0, header);
            address(answer.envelope());
            answer.term(201).serial(202).stateValues(203).rules(204).outcome(outcome).componentsCount(2)
                .next().digest(205).name("größe").next().digest(206).name("");
            add("digest-answer-" + outcome, answer.putFingerprint(COMMAND, 0, COMMAND.length).limit());
        }
    }

    private void tellOtherHosts() {
        final LeaderCountEncoder count = new LeaderCountEncoder().wrapAndApplyHeader(frame, 0, header);
        address(count.envelope()).clusterId(0).fromBoot(0).toBoot(0);
        add("leader-count", count.groups(101).surplus(102).unheard((short) 1).limit());
        for (final NoticeKind kind : EnumSet.range(NoticeKind.UNKNOWN, NoticeKind.DELETED)) {
            final GroupNoticeEncoder notice = new GroupNoticeEncoder().wrapAndApplyHeader(frame, 0, header);
            address(notice.envelope()).clusterId(0).fromBoot(0).toBoot(0);
            add("group-notice-" + kind,
                notice.clusterId(101).nameId(102).generation(103).kind(kind).asks(BooleanType.YES).limit());
        }
    }

    private static EnvelopeEncoder address(EnvelopeEncoder envelope) {
        return envelope.clusterId(0x0102_0304_0506_0708L).fromBoot(2L << 32 | 11).toBoot(3L << 32 | 12).from(4).to(5)
            .reserved(0);
    }

    private void add(String name, int length) {
        add(name, Arrays.copyOf(frame.byteArray(), length));
    }

    private void add(String name, byte[] message) {
        lines.add(name + " " + HEX.formatHex(message) + " " + read(new UnsafeBuffer(message)));
    }

    /** Returns all fields of a message by their names. */
    static String read(DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final Object decoder = switch (header.templateId()) {
            case HelloDecoder.TEMPLATE_ID -> new HelloDecoder().wrapAndApplyHeader(message, 0, header);
            case RequestVoteDecoder.TEMPLATE_ID -> new RequestVoteDecoder().wrapAndApplyHeader(message, 0, header);
            case VoteDecoder.TEMPLATE_ID -> new VoteDecoder().wrapAndApplyHeader(message, 0, header);
            case AppendEntriesDecoder.TEMPLATE_ID ->
                new AppendEntriesDecoder().wrapAndApplyHeader(message, 0, header);
            case AppendPartDecoder.TEMPLATE_ID -> new AppendPartDecoder().wrapAndApplyHeader(message, 0, header);
            case AppendResultDecoder.TEMPLATE_ID -> new AppendResultDecoder().wrapAndApplyHeader(message, 0, header);
            case InstallSnapshotDecoder.TEMPLATE_ID ->
                new InstallSnapshotDecoder().wrapAndApplyHeader(message, 0, header);
            case SnapshotResultDecoder.TEMPLATE_ID ->
                new SnapshotResultDecoder().wrapAndApplyHeader(message, 0, header);
            case ReadmissionDecoder.TEMPLATE_ID -> new ReadmissionDecoder().wrapAndApplyHeader(message, 0, header);
            case TimeoutNowDecoder.TEMPLATE_ID -> new TimeoutNowDecoder().wrapAndApplyHeader(message, 0, header);
            case ReadQuestionDecoder.TEMPLATE_ID -> new ReadQuestionDecoder().wrapAndApplyHeader(message, 0, header);
            case ReadAnswerDecoder.TEMPLATE_ID -> new ReadAnswerDecoder().wrapAndApplyHeader(message, 0, header);
            case ClockDecoder.TEMPLATE_ID -> new ClockDecoder().wrapAndApplyHeader(message, 0, header);
            case TermClockDecoder.TEMPLATE_ID -> new TermClockDecoder().wrapAndApplyHeader(message, 0, header);
            case ForwardDecoder.TEMPLATE_ID -> new ForwardDecoder().wrapAndApplyHeader(message, 0, header);
            case ForwardRunDecoder.TEMPLATE_ID -> new ForwardRunDecoder().wrapAndApplyHeader(message, 0, header);
            case ForwardRefusalDecoder.TEMPLATE_ID ->
                new ForwardRefusalDecoder().wrapAndApplyHeader(message, 0, header);
            case ChangeRequestDecoder.TEMPLATE_ID -> new ChangeRequestDecoder().wrapAndApplyHeader(message, 0, header);
            case ChangeAnswerDecoder.TEMPLATE_ID -> new ChangeAnswerDecoder().wrapAndApplyHeader(message, 0, header);
            case DigestQuestionDecoder.TEMPLATE_ID ->
                new DigestQuestionDecoder().wrapAndApplyHeader(message, 0, header);
            case DigestAnswerDecoder.TEMPLATE_ID -> new DigestAnswerDecoder().wrapAndApplyHeader(message, 0, header);
            case LeaderCountDecoder.TEMPLATE_ID -> new LeaderCountDecoder().wrapAndApplyHeader(message, 0, header);
            case GroupNoticeDecoder.TEMPLATE_ID -> new GroupNoticeDecoder().wrapAndApplyHeader(message, 0, header);
            default -> throw new IllegalArgumentException("template " + header.templateId());
        };
        return decoder.toString();
    }
}
