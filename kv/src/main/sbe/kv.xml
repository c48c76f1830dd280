<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.balsa.kv.wire" id="702" version="1"
                   semanticVersion="0.1" description="The commands of the key/value store, as they stand in the log"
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
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding">
      <type name="length" primitiveType="uint32" maxValue="1048576"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="OpCode" encodingType="uint8">
      <validValue name="GET" description="key">1</validValue>
      <validValue name="EXISTS" description="key...">2</validValue>
      <validValue name="STRLEN" description="key">3</validValue>
      <validValue name="MGET" description="key...">4</validValue>
      <validValue name="SET" description="key, value">5</validValue>
      <validValue name="APPEND" description="key, suffix">6</validValue>
      <validValue name="DEL" description="key...">7</validValue>
      <validValue name="CAS" description="key, expected value, new value">8</validValue>
      <validValue name="CASABSENT" description="key, new value; succeeds only where the key is absent">9</validValue>
      <validValue name="INCRBY" description="key; the field number is added">10</validValue>
      <validValue name="MSET" description="(key, value)...">11</validValue>
      <validValue name="CALL" description="from level 2 on: a command of CommandTable, name first">12</validValue>
      <validValue name="TRANSACTION" description="from level 2 on: see Transaction">13</validValue>
      <validValue name="EFFECTS" description="from level 2 on: see Effects">14</validValue>
    </enum>
  </types>

  <sbe:message name="OpenSession" id="1" description="The new session's client id is the index of this entry"/>

  <sbe:message name="CloseSession" id="2">
    <field name="client" id="1" type="int64"/>
  </sbe:message>

  <sbe:message name="Execute" id="3" description="One operation, executed once however often it stands in the log">
    <field name="client" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64" description="1, 2, 3, ... within the session"/>
    <field name="acknowledged" id="3" type="int64" description="the client holds the replies up to here"/>
    <field name="number" id="4" type="int64" description="INCRBY: what to add; from CALL on: Needs; upper half: see Command.allowing"/>
    <field name="op" id="5" type="OpCode"/>
    <group name="arguments" id="6" dimensionType="groupSizeEncoding">
      <data name="bytes" id="7" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="AsUser" id="4"
               description="From level 2 on. Precedes a command in its entry; without it the caller is anonymous">
    <field name="user" id="1" type="int64"/>
    <field name="password" id="2" type="int64" description="names one of the user's password hashes; 0: none"/>
  </sbe:message>

  <sbe:message name="ChangeUsers" id="5" description="From level 2 on">
    <data name="change" id="1" type="varDataEncoding" description="see UsersFormat"/>
  </sbe:message>
</sbe:messageSchema>
