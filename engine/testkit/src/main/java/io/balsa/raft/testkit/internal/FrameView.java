package io.balsa.raft.testkit.internal;

import io.balsa.raft.wire.AppendEntriesDecoder;
import io.balsa.raft.wire.AppendPartDecoder;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ClockDecoder;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestQuestionDecoder;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.ForwardDecoder;
import io.balsa.raft.wire.ForwardRefusalDecoder;
import io.balsa.raft.wire.ForwardRunDecoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.InstallSnapshotDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.ReadAnswerDecoder;
import io.balsa.raft.wire.ReadQuestionDecoder;
import io.balsa.raft.wire.ReadmissionDecoder;
import io.balsa.raft.wire.RequestVoteDecoder;
import io.balsa.raft.wire.SnapshotResultDecoder;
import io.balsa.raft.wire.TermClockDecoder;
import io.balsa.raft.wire.TimeoutNowDecoder;
import io.balsa.raft.wire.VoteDecoder;
import org.agrona.DirectBuffer;

/** Decodes frames for the checks and transcripts. A view is reusable, and describes the frame that it wrapped last. */
public final class FrameView {
    /** Names the type of a message, as the paper's Figure 2 does where it has that message. */
    public enum Kind {
        HELLO, REQUEST_VOTE, VOTE, APPEND_ENTRIES, APPEND_PART, APPEND_RESULT, INSTALL_SNAPSHOT, SNAPSHOT_RESULT,
        READMISSION, TIMEOUT_NOW, READ_QUESTION, READ_ANSWER, CLOCK, FORWARD
    }

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HelloDecoder hello = new HelloDecoder();
    private final RequestVoteDecoder requestVote = new RequestVoteDecoder();
    private final VoteDecoder vote = new VoteDecoder();
    private final AppendEntriesDecoder appendEntries = new AppendEntriesDecoder();
    private final AppendPartDecoder appendPart = new AppendPartDecoder();
    private final AppendResultDecoder appendResult = new AppendResultDecoder();
    private final ReadmissionDecoder readmission = new ReadmissionDecoder();
    private final InstallSnapshotDecoder installSnapshot = new InstallSnapshotDecoder();
    private final SnapshotResultDecoder snapshotResult = new SnapshotResultDecoder();

    private final TimeoutNowDecoder timeoutNow = new TimeoutNowDecoder();
    private final ReadQuestionDecoder readQuestion = new ReadQuestionDecoder();
    private final ReadAnswerDecoder readAnswer = new ReadAnswerDecoder();
    private final ClockDecoder clock = new ClockDecoder();
    private final TermClockDecoder termClock = new TermClockDecoder();
    private final ForwardDecoder forward = new ForwardDecoder();
    private final DigestQuestionDecoder digestQuestion = new DigestQuestionDecoder();
    private final DigestAnswerDecoder digestAnswer = new DigestAnswerDecoder();
    private final EnvelopeDecoder envelope = new EnvelopeDecoder();

    private Kind kind;
    private int from;
    private int to;
    private long term;
    private boolean preVote;
    private boolean success;
    private long matchIndex;
    private long contentHash;
    private long snapshotPosition;
    private int snapshotBytes;

    /** Decodes the frame's header fields. Throws for an unknown type of message, which no correct node sends. */
    public void wrap(DirectBuffer buffer, int offset) {
        preVote = false;
        success = false;
        matchIndex = 0;
        header.wrap(buffer, offset);
        switch (header.templateId()) {
            case HelloDecoder.TEMPLATE_ID -> {
                kind = Kind.HELLO;
                address(hello.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case RequestVoteDecoder.TEMPLATE_ID -> {
                kind = Kind.REQUEST_VOTE;
                address(requestVote.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = requestVote.term();
                preVote = requestVote.preVote() == BooleanType.YES;
            }
            case VoteDecoder.TEMPLATE_ID -> {
                kind = Kind.VOTE;
                address(vote.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = vote.term();
                preVote = vote.preVote() == BooleanType.YES;
                success = vote.granted() == BooleanType.YES;
            }
            case AppendEntriesDecoder.TEMPLATE_ID -> {
                kind = Kind.APPEND_ENTRIES;
                address(appendEntries.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = appendEntries.term();
            }
            case AppendPartDecoder.TEMPLATE_ID -> {
                kind = Kind.APPEND_PART;
                address(appendPart.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = appendPart.term();
            }
            case AppendResultDecoder.TEMPLATE_ID -> {
                kind = Kind.APPEND_RESULT;
                address(appendResult.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = appendResult.term();
                success = appendResult.success() == BooleanType.YES;
                matchIndex = appendResult.matchIndex();
            }
            case InstallSnapshotDecoder.TEMPLATE_ID -> {
                kind = Kind.INSTALL_SNAPSHOT;
                address(installSnapshot.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = installSnapshot.term();
                contentHash = installSnapshot.contentHash();
                snapshotPosition = installSnapshot.position();
                snapshotBytes = installSnapshot.bytesLength();
            }
            case SnapshotResultDecoder.TEMPLATE_ID -> {
                kind = Kind.SNAPSHOT_RESULT;
                address(snapshotResult.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = snapshotResult.term();
            }
            case ReadmissionDecoder.TEMPLATE_ID -> {
                kind = Kind.READMISSION;
                address(readmission.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = readmission.term();
            }
            case TimeoutNowDecoder.TEMPLATE_ID -> {
                kind = Kind.TIMEOUT_NOW;
                address(timeoutNow.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = timeoutNow.term();
            }
            case ReadQuestionDecoder.TEMPLATE_ID -> {
                kind = Kind.READ_QUESTION;
                address(readQuestion.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case ReadAnswerDecoder.TEMPLATE_ID -> {
                kind = Kind.READ_ANSWER;
                address(readAnswer.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case TermClockDecoder.TEMPLATE_ID -> {
                kind = Kind.CLOCK;
                address(termClock.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case ClockDecoder.TEMPLATE_ID -> {
                kind = Kind.CLOCK;
                address(clock.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case ForwardDecoder.TEMPLATE_ID -> {
                kind = Kind.FORWARD;
                address(forward.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = 0;
            }
            case ChangeRequestDecoder.TEMPLATE_ID, ChangeAnswerDecoder.TEMPLATE_ID,
                ForwardRunDecoder.TEMPLATE_ID, ForwardRefusalDecoder.TEMPLATE_ID -> {
                kind = Kind.FORWARD; // of a change of members, of several entries, or an answer
                address(envelope.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH));
                term = 0;
            }
            case DigestQuestionDecoder.TEMPLATE_ID -> {
                kind = Kind.FORWARD; // callers switch over the kinds, so those gain no constant
                address(digestQuestion.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = digestQuestion.term();
            }
            case DigestAnswerDecoder.TEMPLATE_ID -> {
                kind = Kind.FORWARD;
                address(digestAnswer.wrapAndApplyHeader(buffer, offset, header).envelope());
                term = digestAnswer.term();
            }
            default -> throw new IllegalArgumentException("no such message: template " + header.templateId());
        }
    }

    private void address(EnvelopeDecoder read) {
        from = read.from();
        to = read.to();
    }

    public Kind kind() {
        return kind;
    }

    public int from() {
        return from;
    }

    public int to() {
        return to;
    }

    /** Returns the sender's term, the proposed term in a pre-vote, or 0 if the message has no term. */
    public long term() {
        return term;
    }

    /** Returns whether the frame belongs to a pre-vote (thesis §9.6). */
    public boolean isPreVote() {
        return preVote;
    }

    /** Returns whether the frame grants a vote or accepts entries. */
    public boolean isSuccess() {
        return success;
    }

    /** Returns the index up to which an {@link Kind#APPEND_RESULT} acknowledges the leader's log. */
    public long matchIndex() {
        return matchIndex;
    }

    /** Returns the hash that identifies the snapshot of an {@link Kind#INSTALL_SNAPSHOT}. */
    public long contentHash() {
        return contentHash;
    }

    /** Returns the offset of an {@link Kind#INSTALL_SNAPSHOT}'s chunk in its snapshot. */
    public long snapshotPosition() {
        return snapshotPosition;
    }

    /** Returns the length of an {@link Kind#INSTALL_SNAPSHOT}'s chunk; 0 if it asks for the receiver's position. */
    public int snapshotBytes() {
        return snapshotBytes;
    }

    /** Returns the entry after which a DigestQuestion says that all members were equal, or 0. */
    long equalIndex() {
        return header.templateId() == DigestQuestionDecoder.TEMPLATE_ID ? digestQuestion.equalIndex() : 0;
    }

    /** Returns the entry of the last round that a DigestQuestion says has compared members, or 0. */
    long comparedIndex() {
        return header.templateId() == DigestQuestionDecoder.TEMPLATE_ID ? digestQuestion.comparedIndex() : 0;
    }

    /** Returns the frame as a line of a transcript. */
    public String describe() {
        return switch (kind) {
            case HELLO -> "Hello";
            case REQUEST_VOTE -> (preVote ? "RequestPreVote term=" : "RequestVote term=") + term + " last="
                + requestVote.lastLogIndex() + "/" + requestVote.lastLogTerm();
            case VOTE -> (preVote ? "PreVote term=" : "Vote term=") + term + (success ? " granted" : " refused");
            case APPEND_ENTRIES -> "AppendEntries term=" + term + " round=" + appendEntries.round() + " prev="
                + appendEntries.prevLogIndex() + "/" + appendEntries.prevLogTerm() + " commit="
                + appendEntries.leaderCommit() + " entries=" + appendEntries.entries().count();
            case APPEND_PART -> "AppendPart term=" + term + " round=" + appendPart.round() + " prev="
                + appendPart.prevLogIndex() + "/" + appendPart.prevLogTerm() + " entryTerm=" + appendPart.entryTerm()
                + " at " + appendPart.partOffset() + " of " + appendPart.commandLength();
            case APPEND_RESULT -> "AppendResult term=" + term + " round=" + appendResult.round()
                + (success ? " ok match=" + matchIndex + " verified=" + appendResult.verifiedIndex()
                    : " no prev=" + appendResult.prevLogIndex() + " last=" + appendResult.lastLogIndex());
            case INSTALL_SNAPSHOT -> "InstallSnapshot term=" + term + " last="
                + installSnapshot.lastIncludedIndex() + "/" + installSnapshot.lastIncludedTerm() + " at "
                + installSnapshot.position() + " of " + installSnapshot.length() + ", "
                + snapshotBytes + " bytes";
            case READMISSION -> "Readmission term=" + term + " from " + readmission.confirmedIndex() + " on";
            case READ_QUESTION -> "ReadQuestion " + readQuestion.number();
            case READ_ANSWER -> "ReadAnswer " + readAnswer.number() + " up to " + readAnswer.readIndex();
            case CLOCK -> "Clock "
                + (header.templateId() == ClockDecoder.TEMPLATE_ID ? clock.millis() : termClock.millis());
            case FORWARD -> switch (header.templateId()) {
                case ChangeRequestDecoder.TEMPLATE_ID -> "ChangeRequest";
                case ChangeAnswerDecoder.TEMPLATE_ID -> "ChangeAnswer";
                case ForwardRunDecoder.TEMPLATE_ID -> "ForwardRun";
                case ForwardRefusalDecoder.TEMPLATE_ID -> "ForwardRefusal";
                case DigestQuestionDecoder.TEMPLATE_ID -> "DigestQuestion term=" + term + " serial="
                    + digestQuestion.serial() + " index=" + digestQuestion.index() + " compared=" + comparedIndex()
                    + " equal=" + equalIndex() + " differed=" + digestQuestion.differedIndex();
                case DigestAnswerDecoder.TEMPLATE_ID -> "DigestAnswer term=" + term + " serial=" + digestAnswer.serial()
                    + " " + digestAnswer.outcome();
                default -> "Forward " + forward.ticket() + " from byte " + forward.partOffset();
            };
            case TIMEOUT_NOW -> "TimeoutNow term=" + term + " last=" + timeoutNow.lastLogIndex();
            case SNAPSHOT_RESULT -> "SnapshotResult term=" + term + " last=" + snapshotResult.lastIncludedIndex()
                + " wants " + snapshotResult.position();
        };
    }
}
