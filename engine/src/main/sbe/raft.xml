<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.balsa.raft.wire" id="701" version="4"
                   semanticVersion="0.1" description="What Raft peers say to each other" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding">
      <type name="length" primitiveType="uint32" maxValue="2097152"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="varAsciiEncoding">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="Envelope" description="First in every message: who sends to whom, and which run of each process">
      <type name="clusterId" primitiveType="int64"/>
      <type name="fromBoot" primitiveType="int64"/>
      <type name="toBoot" primitiveType="int64"/>
      <type name="from" primitiveType="uint16"/>
      <type name="to" primitiveType="uint16"/>
      <type name="reserved" primitiveType="uint32"
            description="in a Hello, bit 0: the sender has sessions; bit 1: it buffers 16 MiB of a snapshot, not 2; for the others see Credentials, StorageFence and FoundingFence. In a Forward and a ForwardRun, bit 0 means nothing, but 2.0.0 sets it. In an AppendEntries, bit 0: the members' states differ. In an AppendResult: see there"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="NO">0</validValue>
      <validValue name="YES">1</validValue>
    </enum>
    <enum name="CountsWhen" encodingType="uint8" description="When an entry counts in the sender's log">
      <validValue name="FORCED">0</validValue>
      <validValue name="APPENDED">1</validValue>
    </enum>
    <enum name="Wish" encodingType="uint8" description="What the sender wants the configuration to say of it">
      <validValue name="NOTHING">0</validValue>
      <validValue name="TO_JOIN">1</validValue>
      <validValue name="TO_BE_NAMED">2</validValue>
    </enum>
    <enum name="StandingHere" encodingType="uint8" description="What the receiver is, by a configuration it lacks">
      <validValue name="UNKNOWN">0</validValue>
      <validValue name="REMOVED">1</validValue>
    </enum>
    <enum name="FirstStateStage" encodingType="uint8" description="How far the sender is with its first state, see FirstState">
      <validValue name="NONE" description="it knows of no first state, and has none to store">0</validValue>
      <validValue name="UNMEASURED" description="it was started with a state, whose hash is yet to be taken">1</validValue>
      <validValue name="GIVEN" description="it has that state only in its state machine">2</validValue>
      <validValue name="UNPROVEN" description="the same, after a restart that may have lacked the data">3</validValue>
      <validValue name="LOST" description="it needs a snapshot, whatever its log holds">4</validValue>
      <validValue name="STORED">5</validValue>
      <validValue name="BUILT_ON" description="it has applied a command since">6</validValue>
    </enum>
    <type name="zeroIfAbsent" primitiveType="int64" presence="optional" nullValue="0"/>
    <enum name="NoticeKind" encodingType="uint8" description="What the sending host has of a group">
      <validValue name="UNKNOWN" description="no member of this cluster id; name and generation are 0">0</validValue>
      <validValue name="LEADERLESS" description="a member that knows no leader">1</validValue>
      <validValue name="LED" description="a member that knows a leader">2</validValue>
      <validValue name="DELETED" description="a tombstone that covers this generation">3</validValue>
    </enum>
    <enum name="ChangeKind" encodingType="uint8">
      <validValue name="ADD">0</validValue>
      <validValue name="ADD_LEARNER">1</validValue>
      <validValue name="REPLACE">2</validValue>
      <validValue name="REMOVE">3</validValue>
      <validValue name="MOVE">4</validValue>
      <validValue name="CANCEL">5</validValue>
      <validValue name="UPGRADE">6</validValue>
      <validValue name="LEASE" description="level 5; member: the length in milliseconds">7</validValue>
      <validValue name="PRIORITIES" description="level 5; address: lines such as 0=2">8</validValue>
    </enum>
    <enum name="ChangeVerdict" encodingType="uint8">
      <validValue name="ASK_AGAIN" description="number: the turn to name">0</validValue>
      <validValue name="DONE" description="number: the entry; bytes: its membership">1</validValue>
      <validValue name="REFUSED" description="bytes: the reason, UTF-8">2</validValue>
    </enum>
    <enum name="DigestOutcome" encodingType="uint8">
      <validValue name="DIGESTED">0</validValue>
      <validValue name="NO_DIGEST" description="none was asked for, or the sender has passed the entry">1</validValue>
      <validValue name="HAS_LEFT" description="the sender gives no digest until its next start">2</validValue>
      <validValue name="WANTS_ROUND" description="answers no question: the sender has started">4</validValue>
    </enum>
  </types>

  <sbe:message name="Hello" id="1" description="Says which run of a process this is, until the peer has answered">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="storeId" id="2" type="int64"/>
    <field name="term" id="5" type="int64" description="which term the sender is in"/>
    <field name="knownBoot" id="6" type="int64" description="0, or the receiver's newest incarnation known here"/>
    <field name="knownStore" id="7" type="int64" description="the storage id of that incarnation"/>
    <field name="keptTerm" id="8" type="int64" description="the term that the sender recovered at its start"/>
    <field name="keptIndex" id="9" type="int64" description="its log ended here; greatest value: it does not count"/>
    <field name="answer" id="3" type="BooleanType" description="YES: no answer is expected"/>
    <field name="olderCopy" id="10" type="BooleanType" description="YES: the receiver kept less than it promised"/>
    <field name="lastLogIndex" id="11" type="int64" description="where the sender's log ends now"/>
    <field name="lastLogTerm" id="12" type="int64" description="the term of that entry"/>
    <field name="votes" id="13" type="BooleanType" description="NO: the sender may lack what it acknowledged"/>
    <field name="recovers" id="14" type="BooleanType" description="YES: and it was told to go on all the same"/>
    <field name="countsWhen" id="15" type="CountsWhen" description="equal on all members"/>
    <field name="speaks" id="16" type="uint8" sinceVersion="2" description="the newest level that the sender knows"/>
    <field name="configurationIndex" id="17" type="int64" sinceVersion="2" description="of the newest one it has"/>
    <field name="wish" id="18" type="Wish" sinceVersion="2"/>
    <field name="standingHere" id="19" type="StandingHere" sinceVersion="2"/>
    <field name="leaderId" id="22" type="uint16" sinceVersion="3" description="whom the sender follows, or a candidate where it has long lacked a leader, see leaderAt"/>
    <field name="founding" id="24" type="zeroIfAbsent" sinceVersion="4" description="0, or the id of the founding that the sender knows to be committed"/>
    <field name="firstState" id="25" type="FirstStateStage" sinceVersion="4"/>
    <field name="firstIndex" id="26" type="zeroIfAbsent" sinceVersion="4" description="0, or the entry of the snapshot that holds the first state"/>
    <field name="firstHash" id="27" type="zeroIfAbsent" sinceVersion="4" description="0, or the hash of that state"/>
    <field name="firstChecksum" id="28" type="zeroIfAbsent" sinceVersion="4" description="0, or the checksum of its view"/>
    <data name="advertised" id="4" type="varAsciiEncoding"/>
    <data name="at" id="20" type="varAsciiEncoding" sinceVersion="2" description="where the sender is to be found"/>
    <data name="voters" id="21" type="varDataEncoding" sinceVersion="2"
          description="the ids, 2 bytes each, of those that decide by its newest configuration"/>
    <data name="leaderAt" id="23" type="varAsciiEncoding" sinceVersion="3"
          description="where that server is to be found; empty: the sender names none"/>
  </sbe:message>

  <sbe:message name="RequestVote" id="2" description="Figure 2, RequestVote RPC; preVote: thesis 9.6">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="lastLogIndex" id="3" type="int64"/>
    <field name="lastLogTerm" id="4" type="int64"/>
    <field name="preVote" id="5" type="BooleanType"/>
    <field name="handOver" id="6" type="BooleanType" sinceVersion="2" description="YES: the leader asked for it"/>
    <field name="admits" id="7" type="int64" sinceVersion="2"
           description="0, or the receiver's storage id, if the sender's newest membership lists it as a voter's"/>
  </sbe:message>

  <sbe:message name="Vote" id="3" description="Figure 2, RequestVote RPC, results">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="granted" id="3" type="BooleanType"/>
    <field name="preVote" id="4" type="BooleanType"/>
  </sbe:message>

  <sbe:message name="AppendEntries" id="4" description="Figure 2, AppendEntries RPC; no entries: a heartbeat">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="round" id="3" type="int64"/>
    <field name="prevLogIndex" id="4" type="int64"/>
    <field name="prevLogTerm" id="5" type="int64"/>
    <field name="leaderCommit" id="6" type="int64"/>
    <field name="agreedIndex" id="7" type="int64" description="0, or where a majority's states were found equal"/>
    <field name="agreedHash" id="8" type="int64" description="their digest there"/>
    <field name="durableIndex" id="13" type="int64" description="up to here the sender's own log is durable"/>
    <group name="entries" id="9" dimensionType="groupSizeEncoding">
      <field name="entryTerm" id="10" type="int64"/>
      <field name="kind" id="11" type="int8"/>
      <data name="command" id="12" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="AppendPart" id="5" description="AppendEntries with a single entry too long for one frame, in parts">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="round" id="3" type="int64"/>
    <field name="prevLogIndex" id="4" type="int64"/>
    <field name="prevLogTerm" id="5" type="int64"/>
    <field name="leaderCommit" id="6" type="int64"/>
    <field name="entryTerm" id="7" type="int64"/>
    <field name="commandLength" id="8" type="int32"/>
    <field name="partOffset" id="9" type="int32"/>
    <field name="kind" id="10" type="int8"/>
    <data name="part" id="11" type="varDataEncoding"/>
  </sbe:message>

  <!--
    An AppendResult also carries the follower's report of itself, which FollowerReport packs and unpacks. Three fields
    have a second meaning for it. Give a new fact a field of its own, with a sinceVersion.

    envelope.reserved  bits 0 to 30: 1 + the backlog, so 1 to 2^31 - 1. The backlog is the number of unapplied entries
                       up to matchIndex (success) or lastLogIndex (rejection).
                       bit 31: the sender has a priority and could lead now.
    prevLogIndex       in a success, bit 0: the sender declines offers of the leadership.
                       With that bit cleared, the field is the lag of the sender's disk in nanoseconds.
    checkIndex         with a stateHash: where the sender last hashed its state.
                       With a stateHash of 0: the check that it asks for, or 0 for none.
                       A sender that has both a hash and a request takes turns, one in each answer.
  -->
  <sbe:message name="AppendResult" id="6" description="Figure 2, AppendEntries RPC, results">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="round" id="3" type="int64" description="of the newest message from this leader"/>
    <field name="matchIndex" id="4" type="int64" description="success: equal to the leader's log and durable up to here"/>
    <field name="verifiedIndex" id="5" type="int64" description="success: equal to the leader's log up to here"/>
    <field name="prevLogIndex" id="6" type="int64" description="rejection: the index that did not match; success: the disk's lag and a flag, see above"/>
    <field name="lastLogIndex" id="7" type="int64" description="rejection: where this log ends"/>
    <field name="checkIndex" id="8" type="int64" description="0, or where the sender last digested its state, or the check that it asks for"/>
    <field name="stateHash" id="9" type="int64" description="what it found there; 0 asks for that check"/>
    <field name="success" id="10" type="BooleanType"/>
    <field name="voter" id="11" type="BooleanType" description="NO: this answer counts for nothing but flow"/>
    <field name="diskFull" id="15" type="BooleanType" description="YES: the sender's disk takes no more entries"/>
    <group name="runs" id="12" dimensionType="groupSizeEncoding">
      <field name="runTerm" id="13" type="int64"/>
      <field name="firstIndex" id="14" type="int64"/>
    </group>
  </sbe:message>

  <sbe:message name="Readmission" id="9" description="A majority without the receiver holds the leader's log so far">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="confirmedIndex" id="3" type="int64" description="the receiver votes again once it holds that too"/>
  </sbe:message>

  <sbe:message name="TimeoutNow" id="10" sinceVersion="2" description="Thesis 3.10: campaign at once">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="lastLogIndex" id="3" type="int64" description="where the sender's log ends, and the receiver's"/>
    <field name="lastLogTerm" id="4" type="int64"/>
  </sbe:message>

  <sbe:message name="ReadQuestion" id="11" sinceVersion="3" description="Thesis 6.4: up to where is all committed?">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="number" id="2" type="int64" description="of the sender's run, rising; repeated until it is answered"/>
  </sbe:message>

  <sbe:message name="ReadAnswer" id="12" sinceVersion="3" description="Said by a leader confirmed since it was asked">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="number" id="2" type="int64"/>
    <field name="readIndex" id="3" type="int64" description="-1: the sender does not lead; -2: its disk is full"/>
  </sbe:message>

  <sbe:message name="Clock" id="13" sinceVersion="3" description="To the leader, where the state machine is told the time">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="millis" id="2" type="int64" description="what the sender's clock shows, since 1970"/>
  </sbe:message>

  <sbe:message name="TermClock" id="28" sinceVersion="4" description="In place of Clock from level 10 on, where the state machine counts gaps">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64" description="the term of the leader that the sender had heard when it read its clocks"/>
    <field name="millis" id="3" type="int64" description="what the sender's clock shows, since 1970"/>
    <field name="countedMillis" id="4" type="int64" description="the date by the sender's monotonic clock; the least number if it is no witness, see Gaps"/>
  </sbe:message>

  <sbe:message name="Forward" id="14" sinceVersion="3" description="To the leader, from level 2 on: a session entry to append">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="ticket" id="2" type="int64" description="tells the entries of the sender's run apart"/>
    <field name="entryLength" id="3" type="int32"/>
    <field name="partOffset" id="4" type="int32" description="where this part belongs; most entries have one part"/>
    <data name="part" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ForwardRun" id="18" sinceVersion="3" description="To a leader that knows level 6: session entries to append, in this order">
    <field name="envelope" id="1" type="Envelope"/>
    <data name="entries" id="2" type="varDataEncoding" description="at least one, each behind its length as an int32"/>
  </sbe:message>

  <sbe:message name="ForwardRefusal" id="17" sinceVersion="3" description="The leader lacks the memory for an entry">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="origin" id="2" type="int64" description="as in the entry"/>
    <field name="ticket" id="3" type="int64"/>
  </sbe:message>

  <sbe:message name="ChangeRequest" id="15" sinceVersion="3" description="To a leader that knows level 4; repeated until it is answered">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="ticket" id="3" type="int64" description="of the sender's run, rising"/>
    <field name="firstOpen" id="4" type="int64" description="the sender waits for no lower ticket"/>
    <field name="turn" id="5" type="int64" description="as the leader has told it; 0 before"/>
    <field name="kind" id="6" type="ChangeKind"/>
    <field name="member" id="7" type="int32"/>
    <field name="leaving" id="8" type="int32"/>
    <data name="address" id="9" type="varAsciiEncoding"/>
  </sbe:message>
  <sbe:message name="ChangeAnswer" id="16" sinceVersion="3" description="Only to the sender of a ChangeRequest">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="ticket" id="3" type="int64"/>
    <field name="number" id="4" type="int64"/>
    <field name="verdict" id="5" type="ChangeVerdict"/>
    <field name="wholeLength" id="6" type="int32" description="of the bytes; most answers have one part"/>
    <field name="partOffset" id="7" type="int32"/>
    <data name="part" id="8" type="varDataEncoding"/>
  </sbe:message>
  <sbe:message name="InstallSnapshot" id="7" description="Figure 13, InstallSnapshot RPC; no bytes: asks how far it got">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="lastIncludedIndex" id="3" type="int64"/>
    <field name="lastIncludedTerm" id="4" type="int64"/>
    <field name="stateHash" id="5" type="int64"/>
    <field name="contentHash" id="6" type="int64" description="of all bytes: equal where the snapshots are"/>
    <field name="length" id="7" type="int64" description="how many bytes there are in all"/>
    <field name="position" id="8" type="int64" description="where these bytes belong"/>
    <data name="bytes" id="9" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="SnapshotResult" id="8" description="Figure 13, InstallSnapshot RPC, results">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="lastIncludedIndex" id="3" type="int64"/>
    <field name="contentHash" id="4" type="int64"/>
    <field name="position" id="5" type="int64" description="the next byte wanted"/>
    <field name="written" id="6" type="int64" description="all before this one are on its disk"/>
  </sbe:message>

  <sbe:message name="LeaderCount" id="19" description="From host to host, outside any group: the envelope has only from and to">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="groups" id="2" type="int32" description="how many the sender leads; negative in its first second, and while it closes"/>
    <field name="surplus" id="3" type="int32" description="see LeaderSpread"/>
    <field name="unheard" id="4" type="uint8" description="1: the sender has had no LeaderCount of the receiver for two seconds"/>
  </sbe:message>

  <sbe:message name="GroupNotice" id="25" description="From host to host, with an envelope as in LeaderCount; see GroupNotices">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="clusterId" id="2" type="int64"/>
    <field name="nameId" id="3" type="int64" description="the cluster id that follows from the group's name alone"/>
    <field name="generation" id="4" type="int64"/>
    <field name="kind" id="5" type="NoticeKind"/>
    <field name="asks" id="6" type="BooleanType" description="whether the sender wants to know what the receiver runs"/>
  </sbe:message>

  <sbe:message name="DigestQuestion" id="26" description="From the leader, to a member whose handshake has COMPARES_STATES; repeated until it is answered">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="serial" id="3" type="int64" description="rises with each new question of the term"/>
    <field name="index" id="4" type="int64" description="0, or the entry after which the state is to be digested"/>
    <field name="stateValues" id="5" type="int64" description="0, or the size of the state at the last round"/>
    <field name="comparedIndex" id="6" type="int64" description="0, or the entry of the last round that compared members"/>
    <field name="equalIndex" id="7" type="int64" description="0, or the last entry after which all were equal"/>
    <field name="differedIndex" id="8" type="int64" description="0, or the entry of the finding that the rest describes"/>
    <field name="warnedIndex" id="9" type="int64" description="the entry of its last warning"/>
    <group name="nodes" id="10" dimensionType="groupSizeEncoding">
      <field name="nodeId" id="11" type="uint16"/>
      <field name="side" id="13" type="int32" description="the lowest id among the members that agreed with it, or -1 if it missed the round"/>
    </group>
    <data name="place" id="12" type="varAsciiEncoding"/>
    <data name="ruling" id="14" type="varDataEncoding" sinceVersion="4" description="what binds the receiver, see Ruling"/>
  </sbe:message>

  <sbe:message name="DigestAnswer" id="27" description="To a leader whose handshake has COMPARES_STATES">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="term" id="2" type="int64"/>
    <field name="serial" id="3" type="int64" description="as in the question"/>
    <field name="stateValues" id="4" type="int64"/>
    <field name="rules" id="5" type="int32" description="only digests by the same rules are comparable"/>
    <field name="outcome" id="6" type="DigestOutcome"/>
    <group name="components" id="7" dimensionType="groupSizeEncoding">
      <field name="digest" id="8" type="int64"/>
      <data name="name" id="9" type="varAsciiEncoding"/>
    </group>
    <data name="fingerprint" id="10" type="varDataEncoding" sinceVersion="4" description="the digests that may bind, see Fingerprint"/>
  </sbe:message>
</sbe:messageSchema>
