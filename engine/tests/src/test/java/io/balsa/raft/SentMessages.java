package io.balsa.raft;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendEntriesEncoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.AppendPartEncoder;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.AppendResultEncoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.CountsWhen;
import io.balsa.raft.wire.EnvelopeEncoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.InstallSnapshotEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import io.balsa.raft.wire.ReadmissionDecoder;
import io.balsa.raft.wire.ReadmissionEncoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.RequestVoteEncoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.SnapshotResultEncoder;
import io.balsa.raft.wire.VoteDecoder;
import io.balsa.raft.wire.VoteEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Every message of {@code raft.xml} as a line of text, no two fields of one message alike. {@code .ci/formats} compiles
 * this class against an earlier version as well, so it uses what both have.
 */
final class SentMessages {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] COMMAND = {0x11, 0x22, 0x33};

    private final MutableDirectBuffer frame = new UnsafeBuffer(new byte[1024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<String> lines = new ArrayList<>();

    private SentMessages() {
    }

    /** Name, bytes, and what they say, in a line each. */
    static List<String> written() {
        final SentMessages messages = new SentMessages();
        messages.sendHandshake();
        messages.elect();
        messages.append();
        messages.answer();
        messages.installSnapshot();
        return messages.lines;
    }

    private void sendHandshake() {
        final HelloEncoder hello = new HelloEncoder().wrapAndApplyHeader(frame, 0, header);
        address(hello.envelope());
        hello.storeId(101).term(102).knownBoot(103).knownStore(104).keptTerm(105).keptIndex(106)
            .answer(BooleanType.YES).olderCopy(BooleanType.NO).lastLogIndex(107).lastLogTerm(108)
            .votes(BooleanType.YES).recovers(BooleanType.NO).countsWhen(CountsWhen.APPENDED)
            .advertised("größe.example:7400");
        add("hello", hello.limit());
        final ReadmissionEncoder readmission = new ReadmissionEncoder().wrapAndApplyHeader(frame, 0, header);
        address(readmission.envelope());
        readmission.term(201).confirmedIndex(202);
        add("readmission", readmission.limit());
    }

    private void elect() {
        final RequestVoteEncoder request = new RequestVoteEncoder().wrapAndApplyHeader(frame, 0, header);
        address(request.envelope());
        request.term(301).lastLogIndex(302).lastLogTerm(303).preVote(BooleanType.YES);
        add("request-vote", request.limit());
        final VoteEncoder vote = new VoteEncoder().wrapAndApplyHeader(frame, 0, header);
        address(vote.envelope());
        vote.term(401).granted(BooleanType.YES).preVote(BooleanType.NO);
        add("vote", vote.limit());
    }

    private void append() {
        final AppendEntriesEncoder heartbeat = appendEntries();
        heartbeat.entriesCount(0);
        add("heartbeat", heartbeat.limit());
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

    private void answer() {
        final AppendResultEncoder result = new AppendResultEncoder().wrapAndApplyHeader(frame, 0, header);
        address(result.envelope());
        result.term(701).round(702).matchIndex(703).verifiedIndex(704).prevLogIndex(705).lastLogIndex(706)
            .checkIndex(707).stateHash(708).success(BooleanType.NO).voter(BooleanType.YES).diskFull(BooleanType.YES)
            .runsCount(2).next().runTerm(709).firstIndex(710).next().runTerm(711).firstIndex(712);
        add("append-result", result.limit());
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

    static void address(EnvelopeEncoder envelope) {
        envelope.clusterId(0x0102_0304_0506_0708L).fromBoot(2L << 32 | 11).toBoot(3L << 32 | 12).from(4).to(5)
            .reserved(0);
    }

    private void add(String name, int length) {
        final byte[] bytes = new byte[length];
        frame.getBytes(0, bytes);
        lines.add(name + " " + HEX.formatHex(bytes) + " " + read(frame));
    }

    /** All fields of a message by their names. */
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
            default -> throw new IllegalArgumentException("template " + header.templateId());
        };
        return decoder.toString();
    }
}
