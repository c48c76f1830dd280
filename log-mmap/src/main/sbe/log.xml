<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.balsa.mmap.record" id="702" version="2"
                   semanticVersion="0.2" description="What one node's log says" byteOrder="littleEndian"
                   headerType="recordHeader">
  <types>
    <composite name="recordHeader" description="Before every record; the checksum covers all that follows it">
      <type name="crc32c" primitiveType="uint32"/>
      <type name="bodyLength" primitiveType="uint32" description="bytes after this header"/>
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
      <type name="storeTag" primitiveType="uint32"
            description="of store and segment: bytes a client stored cannot pass for a record"/>
      <type name="prevCrc" primitiveType="uint32" description="checksum of the record before"/>
      <type name="recordSeq" primitiveType="int64" description="1, 2, 3, ... through all segments and runs"/>
      <type name="durableSeq" primitiveType="int64" description="last record known forced when this one was written"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding">
      <type name="length" primitiveType="uint32" maxValue="2097152"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="shortDataEncoding">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
  </types>

  <sbe:message name="SegmentHeader" id="1" description="First in every segment: whose it is and where it continues">
    <field name="clusterId" id="1" type="int64"/>
    <field name="storeId" id="2" type="int64"/>
    <field name="firstRecordSeq" id="3" type="int64" description="the record sequence of this header"/>
    <field name="nextIndex" id="4" type="int64" description="the index the next entry would have got"/>
    <field name="segment" id="5" type="int32"/>
    <field name="nodeId" id="6" type="int32"/>
  </sbe:message>

  <sbe:message name="Entry" id="2" blockLength="20"
               description="One entry of the replicated log; of version 3, though its fields are these, if it names members">
    <field name="index" id="1" type="int64"/>
    <field name="term" id="2" type="int64"/>
    <field name="kind" id="3" type="int8"/>
    <data name="command" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="Truncate" id="3" description="Entries from this index on are gone">
    <field name="fromIndex" id="1" type="int64"/>
  </sbe:message>

  <sbe:message name="Close" id="4" description="A clean stop: nothing follows in this run">
    <field name="lastIndex" id="1" type="int64"/>
  </sbe:message>

  <sbe:message name="Compaction" id="5" sinceVersion="2"
               description="Entries up to this one may be missing: a durable snapshot stands for them">
    <field name="baseIndex" id="1" type="int64"/>
    <field name="baseTerm" id="2" type="int64" description="the term of that entry"/>
    <field name="lastIndex" id="3" type="int64" description="the last entry of the log when this was written"/>
  </sbe:message>

  <sbe:message name="Reset" id="6" sinceVersion="2"
               description="All entries before are void: a durable snapshot stands for everything up to this one">
    <field name="baseIndex" id="1" type="int64"/>
    <field name="baseTerm" id="2" type="int64" description="the term of that entry"/>
  </sbe:message>

  <sbe:message name="Entries" id="7" description="A run of short entries of one term; its header has version 4">
    <field name="firstIndex" id="1" type="int64"/>
    <field name="term" id="2" type="int64"/>
    <group name="entry" id="3" dimensionType="groupSizeEncoding">
      <field name="kind" id="4" type="int8"/>
      <data name="command" id="5" type="shortDataEncoding"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
