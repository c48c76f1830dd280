<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.balsa.client.wire" id="704" version="1"
                   semanticVersion="0.1" description="What a client and a member's port say to each other"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint32" maxValue="4194304"/>
    </composite>
    <composite name="varDataEncoding">
      <type name="length" primitiveType="uint32" maxValue="2147483647"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
  </types>

  <!-- Every request and every answer is one of these two. Texts are UTF-8; a flag is 0 or 1. -->
  <sbe:message name="Request" id="1">
    <field name="clusterId" id="1" type="int64" description="The first id that the client heard, if pinned"/>
    <field name="seenIndex" id="2" type="int64" description="The highest index in an answer to this client"/>
    <field name="operation" id="3" type="uint16"/>
    <field name="pinned" id="4" type="uint8"/>
    <!-- The ticket. A request for one member alone ends the fixed fields before it. -->
    <field name="client" id="7" type="int64" description="Drawn by the client, and never 0"/>
    <field name="number" id="8" type="int64" description="The same in all copies of a request"/>
    <field name="leftNs" id="9" type="int64" description="How long the caller still waits"/>
    <data name="group" id="5" type="varDataEncoding"/>
    <data name="body" id="6" type="varDataEncoding"/>
    <data name="lastList" id="10" type="varDataEncoding" description="May lack. The digest of the last ports heard"/>
  </sbe:message>
  <sbe:message name="Answer" id="2">
    <field name="clusterId" id="1" type="int64" description="Without an election timeout: a deleted group, or 0"/>
    <field name="index" id="2" type="int64" description="An applied index that the answer shows, or 0"/>
    <field name="electionTimeoutMs" id="3" type="int32" description="0 where the port speaks for no group"/>
    <field name="status" id="4" type="uint8" description="0 done, 1 elsewhere, 2 not here, 3 refused, 4 gone"/>
    <field name="role" id="5" type="uint8" description="0 knows no leader, 1 follows, 2 leads"/>
    <data name="leader" id="6" type="varDataEncoding" description="The leader's port as host:port, or empty"/>
    <data name="body" id="7" type="varDataEncoding" description="The result if done, else one line that says why"/>
    <data name="ports" id="8" type="varDataEncoding" description="May lack. An int64 digest, and lines of host:port"/>
  </sbe:message>

  <!-- Bodies. Templates 10 to 29 are those of streams, queries and the feed; administration begins at 30. -->
  <sbe:message name="Query" id="10">
    <field name="maxAgeNs" id="1" type="int64" description="See ReadAges"/>
    <data name="name" id="2" type="varDataEncoding"/>
    <data name="question" id="3" type="varDataEncoding"/>
  </sbe:message>
  <sbe:message name="QueryResult" id="11">
    <field name="present" id="1" type="uint8" description="0 for null"/>
    <data name="value" id="2" type="varDataEncoding"/>
  </sbe:message>
  <sbe:message name="Session" id="12" description="The result of opening a stream; its request is an int64 or empty">
    <field name="session" id="1" type="int64"/>
    <field name="maxCommandBytes" id="2" type="int32"/>
    <field name="window" id="3" type="int32" description="The most commands that the stream may have under way"/>
  </sbe:message>
  <sbe:message name="Commands" id="13" description="Commands of one stream, with consecutive sequences">
    <field name="session" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64" description="That of the first command"/>
    <field name="firstUnanswered" id="3" type="int64"/>
    <group name="entries" id="4" dimensionType="groupSizeEncoding">
      <data name="command" id="5" type="varDataEncoding"/>
    </group>
  </sbe:message>
  <sbe:message name="Replies" id="14" description="For the first commands of a request, as far as they are applied">
    <field name="expired" id="1" type="uint8" description="Whether the next command found no session"/>
    <group name="entries" id="2" dimensionType="groupSizeEncoding">
      <field name="index" id="3" type="int64"/>
      <field name="kind" id="4" type="uint8" description="0 a value, 1 null, 2 lost"/>
      <data name="value" id="5" type="varDataEncoding"/>
    </group>
  </sbe:message>
  <sbe:message name="FeedRequest" id="15">
    <field name="clusterId" id="1" type="int64"/>
    <field name="index" id="2" type="int64"/>
    <field name="term" id="3" type="int64"/>
    <field name="waitNs" id="4" type="int64"/>
    <field name="maxBytes" id="5" type="int32"/>
  </sbe:message>
  <sbe:message name="FeedBatch" id="16">
    <field name="clusterId" id="1" type="int64"/>
    <field name="index" id="2" type="int64"/>
    <field name="term" id="3" type="int64"/>
    <group name="entries" id="4" dimensionType="groupSizeEncoding">
      <field name="index" id="5" type="int64"/>
      <field name="term" id="8" type="int64"/>
      <field name="time" id="6" type="uint8" description="Whether the content is millis, elapsedMs and latestMs"/>
      <data name="content" id="7" type="varDataEncoding"/>
    </group>
  </sbe:message>
  <sbe:message name="RollCall" id="17" description="The requests that a client waits for, or that a port works on">
    <field name="vouchNs" id="1" type="int64" description="In an answer: how long the client may rely on the member"/>
    <data name="numbers" id="2" type="varDataEncoding"
          description="Ascending, each as its distance from the one before, in unsigned LEB128"/>
  </sbe:message>
  <sbe:message name="EventCursor" id="18" description="The question of a query for events">
    <field name="number" id="1" type="int64"/>
    <field name="digest" id="2" type="int64"/>
  </sbe:message>
  <sbe:message name="EventAnswer" id="19" description="The answer of a query for events">
    <field name="kind" id="1" type="uint8" description="0 for a batch, 1 for DROPPED, 2 for OTHER_HISTORY"/>
    <field name="number" id="2" type="int64" description="That before the first event, or of the oldest cursor"/>
    <field name="digest" id="3" type="int64" description="That of the oldest cursor; 0 in a batch"/>
    <group name="events" id="4" dimensionType="groupSizeEncoding">
      <field name="digest" id="5" type="int64"/>
      <data name="value" id="6" type="varDataEncoding"/>
    </group>
    <data name="reason" id="7" type="varDataEncoding"/>
  </sbe:message>

  <!-- Administration. A text that may be absent is empty then. -->
  <sbe:message name="MemberStatus" id="30" description="A RaftStatus">
    <field name="nodeId" id="1" type="int32"/>
    <field name="leaderId" id="2" type="int32"/>
    <field name="term" id="3" type="int64"/>
    <field name="lastIndex" id="4" type="int64"/>
    <field name="durableIndex" id="5" type="int64"/>
    <field name="commitIndex" id="6" type="int64"/>
    <field name="appliedIndex" id="7" type="int64"/>
    <field name="clusterId" id="8" type="int64"/>
    <field name="elections" id="9" type="int64"/>
    <field name="framesDropped" id="10" type="int64"/>
    <field name="sendsRefused" id="11" type="int64"/>
    <field name="snapshotIndex" id="12" type="int64"/>
    <field name="firstIndex" id="13" type="int64"/>
    <field name="snapshotsTaken" id="14" type="int64"/>
    <field name="snapshotsInstalled" id="15" type="int64"/>
    <field name="snapshotReceived" id="16" type="int64"/>
    <field name="snapshotReceiving" id="17" type="int64"/>
    <field name="checkIndex" id="18" type="int64"/>
    <field name="checkHash" id="19" type="int64"/>
    <field name="agreedIndex" id="20" type="int64"/>
    <field name="agreedHash" id="21" type="int64"/>
    <field name="slowApplies" id="22" type="int64"/>
    <field name="slowestApplyMs" id="23" type="int64"/>
    <field name="membersIndex" id="24" type="int64"/>
    <field name="voter" id="25" type="uint8"/>
    <field name="removed" id="26" type="uint8"/>
    <field name="snapshotWriting" id="27" type="uint8"/>
    <group name="peers" id="28" dimensionType="groupSizeEncoding">
      <field name="nodeId" id="1" type="int32"/>
      <field name="matchIndex" id="2" type="int64"/>
      <field name="nextIndex" id="3" type="int64"/>
      <field name="streaming" id="4" type="uint8"/>
      <field name="connected" id="5" type="uint8"/>
      <data name="advertised" id="6" type="varDataEncoding"/>
    </group>
    <group name="stages" id="29" dimensionType="groupSizeEncoding">
      <field name="samples" id="1" type="int64"/>
      <field name="p50Ns" id="2" type="int64"/>
      <field name="p99Ns" id="3" type="int64"/>
      <field name="maxNs" id="4" type="int64"/>
      <data name="name" id="5" type="varDataEncoding"/>
    </group>
    <data name="role" id="30" type="varDataEncoding" description="The name of the constant"/>
    <data name="durability" id="31" type="varDataEncoding" description="The name of the constant"/>
    <data name="quorumTrouble" id="32" type="varDataEncoding"/>
    <data name="snapshotFailure" id="33" type="varDataEncoding"/>
    <data name="mismatch" id="34" type="varDataEncoding"/>
    <data name="failure" id="35" type="varDataEncoding"/>
    <data name="members" id="36" type="varDataEncoding" description="Membership.encode, at level 5 at most"/>
    <!-- Above level 5 one more data field follows, with the true level: SentMembers.later. -->
  </sbe:message>
  <sbe:message name="LeaderSurvey" id="31" description="What a confirmed leader knows">
    <field name="membersIndex" id="1" type="int64" description="With term and turn, a ChangeFence"/>
    <field name="term" id="2" type="int64"/>
    <field name="turn" id="3" type="int64"/>
    <data name="status" id="4" type="varDataEncoding" description="A MemberStatus"/>
  </sbe:message>
  <sbe:message name="JobRequest" id="32" description="Begins a job, or asks how it has ended">
    <field name="job" id="1" type="int64" description="Drawn by the client"/>
    <field name="membersIndex" id="2" type="int64" description="With term and turn, a ChangeFence"/>
    <field name="term" id="3" type="int64"/>
    <field name="turn" id="4" type="int64"/>
    <field name="number" id="5" type="int64" description="The next leader, or the place in a backup"/>
    <data name="change" id="6" type="varDataEncoding" description="A WantedChange"/>
  </sbe:message>
  <sbe:message name="JobAnswer" id="33">
    <field name="index" id="1" type="int64"/>
    <field name="verdict" id="2" type="uint8" description="0 pending, 1 done, 2 refused, 3 undecided, 4 failed"/>
    <data name="data" id="3" type="varDataEncoding" description="If done, members or a BackupOffer; else one line"/>
    <!-- Members are followed by their true level, as in a MemberStatus. -->
  </sbe:message>
  <sbe:message name="WantedChange" id="34">
    <field name="member" id="1" type="int32"/>
    <field name="leaving" id="2" type="int32"/>
    <field name="leaseMs" id="3" type="int32"/>
    <field name="kind" id="4" type="uint8"
           description="0 add, 1 add learner, 2 replace, 3 remove, 4 move, 5 cancel, 6 upgrade, 7 lease, 8 priorities"/>
    <data name="address" id="5" type="varDataEncoding"/>
    <data name="priorities" id="6" type="varDataEncoding" description="Pairs of id and priority, each an int32"/>
  </sbe:message>
  <sbe:message name="BackupOffer" id="35" description="An OpenSnapshot without its state">
    <field name="clusterId" id="1" type="int64"/>
    <field name="index" id="2" type="int64"/>
    <field name="term" id="3" type="int64"/>
    <field name="stateHash" id="4" type="int64"/>
    <field name="contentHash" id="5" type="int64"/>
    <field name="fileBytes" id="6" type="int64"/>
    <field name="membersIndex" id="7" type="int64"/>
    <data name="members" id="8" type="varDataEncoding" description="Membership.encode"/>
  </sbe:message>
</sbe:messageSchema>
