<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.balsa.mapreduce.wire" id="703" version="1"
                   semanticVersion="0.1" byteOrder="littleEndian"
                   description="What workers and clients say to a coordinator, which is also what stands in its log">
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
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <enum name="Kind" encodingType="uint8">
      <validValue name="MAP">1</validValue>
      <validValue name="REDUCE">2</validValue>
    </enum>
    <enum name="Verdict" encodingType="uint8">
      <validValue name="ACCEPTED" description="done, now or before">1</validValue>
      <validValue name="STALE" description="too late: what was said is about something that has ended">2</validValue>
    </enum>
    <enum name="Ending" encodingType="uint8">
      <validValue name="RUNNING">0</validValue>
      <validValue name="DONE">1</validValue>
      <validValue name="FAILED">2</validValue>
      <validValue name="CANCELLED">3</validValue>
    </enum>
  </types>

  <!-- Commands. They stand in the log as they were sent; bulk never does. -->

  <sbe:message name="Submit" id="1" description="The same job twice is one job">
    <field name="job" id="1" type="int64" description="drawn by the submitter, never used twice"/>
    <field name="reduces" id="2" type="int32"/>
    <field name="maxAttempts" id="3" type="int32" description="a task that failed so often ends the job"/>
    <field name="flags" id="4" type="uint8" description="1: leases run from the claim and are not renewed; 2: backup tasks"/>
    <group name="splits" id="5" dimensionType="groupSizeEncoding" description="one for each map; none with a plan">
      <field name="from" id="6" type="int64"/>
      <field name="to" id="7" type="int64"/>
      <data name="file" id="8" type="varDataEncoding"/>
    </group>
    <data name="spec" id="9" type="varDataEncoding" description="from level 3 on behind a plan, see EncodedSpec"/>
  </sbe:message>

  <sbe:message name="Claim" id="2" description="A slot of a worker asks for a task">
    <field name="worker" id="1" type="int64" description="drawn when the worker starts"/>
    <field name="slot" id="2" type="int32"/>
    <field name="number" id="3" type="int64" description="1, 2, 3, ... for the slot; the same number, the same task"/>
    <field name="level" id="4" type="uint8" description="the worker's newest; absent below level 7"/>
  </sbe:message>

  <sbe:message name="MapDone" id="3">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="recordsIn" id="4" type="int64"/>
    <field name="recordsOut" id="5" type="int64"/>
    <field name="skipped" id="6" type="int64"/>
    <group name="runs" id="7" dimensionType="groupSizeEncoding" description="one if indexed, else one for each reduce">
      <field name="bytes" id="8" type="int64"/>
      <field name="crc" id="9" type="int32"/>
    </group>
    <group name="counters" id="10" dimensionType="groupSizeEncoding">
      <field name="amount" id="11" type="int64"/>
      <data name="name" id="12" type="varDataEncoding"/>
    </group>
    <group name="examples" id="13" dimensionType="groupSizeEncoding" description="of skipped records, a few">
      <data name="text" id="14" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="ReduceDone" id="4">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="recordsIn" id="4" type="int64"/>
    <field name="recordsOut" id="5" type="int64"/>
    <group name="outputs" id="6" dimensionType="groupSizeEncoding" description="written under the attempt's names">
      <field name="bytes" id="7" type="int64"/>
      <data name="name" id="8" type="varDataEncoding"/>
      <data name="temporary" id="9" type="varDataEncoding"/>
    </group>
    <group name="counters" id="10" dimensionType="groupSizeEncoding">
      <field name="amount" id="11" type="int64"/>
      <data name="name" id="12" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="TaskFailed" id="5">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="kind" id="4" type="Kind"/>
    <field name="worker" id="5" type="int64"/>
    <data name="message" id="6" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="RunLost" id="6" description="A reduce cannot read what a map wrote">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32" description="the reduce"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="map" id="4" type="int32"/>
    <field name="mapAttempt" id="5" type="int32" description="whose output was to be read"/>
    <data name="message" id="6" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="Cancel" id="7">
    <field name="job" id="1" type="int64"/>
  </sbe:message>

  <!-- Commands of the leader's own. -->

  <sbe:message name="Expire" id="8" description="The leader's clock found an attempt's lease to have run out">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="kind" id="4" type="Kind"/>
  </sbe:message>

  <sbe:message name="Published" id="9" description="The outputs bear their names, or cannot: then the message says why">
    <field name="job" id="1" type="int64"/>
    <data name="failure" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ClaimBackup" id="10" description="A task is late, or has just failed: a second slot tries it">
    <field name="worker" id="1" type="int64"/>
    <field name="slot" id="2" type="int32"/>
    <field name="number" id="3" type="int64"/>
    <field name="job" id="4" type="int64"/>
    <field name="task" id="5" type="int32"/>
    <field name="kind" id="6" type="Kind"/>
  </sbe:message>

  <sbe:message name="Forget" id="11" description="From level 3 on: a job that has ended makes room for others">
    <field name="job" id="1" type="int64"/>
  </sbe:message>

  <!-- Questions that leave nothing in the log. -->

  <!-- The worker's name may follow, see WorkersCodec. -->
  <sbe:message name="Renew" id="20" description="A worker tells what it runs: its leases begin anew">
    <field name="worker" id="1" type="int64"/>
    <group name="running" id="2" dimensionType="groupSizeEncoding">
      <field name="job" id="3" type="int64"/>
      <field name="task" id="4" type="int32"/>
      <field name="attempt" id="5" type="int32"/>
      <field name="kind" id="6" type="Kind"/>
    </group>
  </sbe:message>

  <sbe:message name="Look" id="21" description="How a job is, or all of them">
    <field name="job" id="1" type="int64" description="0: all"/>
  </sbe:message>

  <!-- Answers. -->

  <sbe:message name="RunMap" id="30">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="flags" id="4" type="uint8" description="as in Submit"/>
    <field name="from" id="5" type="int64" description="of the split, as the next two; unused with a plan"/>
    <field name="to" id="6" type="int64"/>
    <data name="file" id="7" type="varDataEncoding"/>
    <data name="spec" id="8" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="RunReduce" id="31">
    <field name="job" id="1" type="int64"/>
    <field name="task" id="2" type="int32"/>
    <field name="attempt" id="3" type="int32"/>
    <field name="flags" id="4" type="uint8" description="as in Submit"/>
    <group name="runs" id="5" dimensionType="groupSizeEncoding" description="one for each map">
      <field name="attempt" id="6" type="int32"/>
      <field name="bytes" id="7" type="int64"/>
      <field name="crc" id="8" type="int32"/>
    </group>
    <data name="spec" id="9" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="Nothing" id="32" description="No task now">
    <field name="pauseMs" id="1" type="int32" description="ask again after this"/>
    <field name="ended" id="2" type="uint8" description="1: there will never be one again"/>
  </sbe:message>

  <sbe:message name="Heard" id="33">
    <field name="verdict" id="1" type="Verdict"/>
  </sbe:message>

  <sbe:message name="Refused" id="34">
    <data name="message" id="1" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="NotLeader" id="35">
    <data name="leader" id="1" type="varDataEncoding" description="where it is asked; empty if unknown"/>
  </sbe:message>

  <sbe:message name="Renewed" id="36">
    <group name="stop" id="1" dimensionType="groupSizeEncoding" description="attempts that are wanted no more">
      <field name="job" id="2" type="int64"/>
      <field name="task" id="3" type="int32"/>
      <field name="attempt" id="4" type="int32"/>
      <field name="kind" id="5" type="Kind"/>
    </group>
  </sbe:message>

  <!-- The list of workers may follow, see WorkersCodec. -->
  <sbe:message name="Seen" id="37" description="How jobs are, oldest first">
    <group name="jobs" id="1" dimensionType="groupSizeEncoding">
      <field name="job" id="2" type="int64"/>
      <field name="ending" id="3" type="Ending"/>
      <field name="losses" id="4" type="int32" description="how often a map's output was lost"/>
      <field name="workers" id="5" type="int32" description="with a task of this job now"/>
      <field name="ageMs" id="6" type="int64" description="since this leader first saw it; an ended one: its time in all"/>
      <field name="etaMs" id="7" type="int64" description="how long it may last yet; -1 if unknown"/>
      <group name="phases" id="8" dimensionType="groupSizeEncoding"
             description="map, reduce, and in newer versions the input, with its files as tasks, and its bytes">
        <field name="tasks" id="9" type="int32"/>
        <field name="done" id="10" type="int32"/>
        <field name="running" id="11" type="int32"/>
        <field name="attempts" id="12" type="int32"/>
        <field name="failures" id="13" type="int32"/>
        <field name="bytes" id="14" type="int64" description="written by what is done"/>
        <field name="recordsIn" id="15" type="int64"/>
        <field name="recordsOut" id="16" type="int64"/>
        <field name="skipped" id="17" type="int64"/>
        <field name="slowestTask" id="18" type="int32" description="the one that runs longest now; -1 if none"/>
        <field name="slowestMs" id="19" type="int64"/>
      </group>
      <group name="counters" id="20" dimensionType="groupSizeEncoding">
        <field name="amount" id="21" type="int64"/>
        <data name="name" id="22" type="varDataEncoding"/>
      </group>
      <group name="examples" id="23" dimensionType="groupSizeEncoding" description="of skipped records, a few">
        <data name="text" id="24" type="varDataEncoding"/>
      </group>
      <data name="name" id="25" type="varDataEncoding"/>
      <data name="message" id="26" type="varDataEncoding" description="why it failed"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
