<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What the formatter cannot put right by itself. Each message says what to do. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>

  <module name="LineLength">
    <property name="fileExtensions" value="java"/>
    <property name="max" value="120"/>
    <message key="maxLineLen" value="Wrap this line: it has {1} columns, {0} are allowed."/>
  </module>

  <module name="TreeWalker">
    <module name="RegexpSinglelineJava">
      <property name="id" value="Place"/>
      <property name="format" value="\bprintf\(&quot;[^&quot;]*%[-+,0-9.]*[dfx]|String::(toLowerCase|toUpperCase|getBytes)"/>
      <property name="ignoreComments" value="true"/>
      <message key="regexp.exceeded" value="Name Locale.ROOT or a charset: the default ones differ from place to place."/>
    </module>
    <module name="AvoidStarImport">
      <message key="import.avoidStar" value="Import each type by its name instead of ''{0}''."/>
    </module>
    <module name="NeedBraces">
      <message key="needBraces" value="Put the body of this ''{0}'' in braces."/>
    </module>
    <module name="MatchXpath">
      <property name="id" value="ExplicitType"/>
      <property name="query" value="//TYPE/IDENT[@text='var']"/>
      <message key="matchxpath.match" value="Write the type instead of ''var''."/>
    </module>
    <module name="MissingJavadocType">
      <message key="javadoc.missing" value="Add a Javadoc whose first sentence says what this type does."/>
    </module>
    <module name="SummaryJavadoc">
      <message key="summary.first.sentence" value="End the first sentence of this Javadoc with a full stop."/>
    </module>
    <module name="TodoComment">
      <property name="id" value="Unfinished"/>
      <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
      <message key="todo.match" value="Finish this before it is merged, or open an issue for it."/>
    </module>
    <module name="TodoComment">
      <property name="id" value="NamedActor"/>
      <property name="severity" value="warning"/>
      <property name="format" value="\b([Ww]hoever|[Nn]obody|[Ss]omebody|[Aa]nybody)\b"/>
      <message key="todo.match" value="Name the actor: the caller, the leader, the log thread."/>
    </module>
  </module>

  <!-- A Javadoc may consist of tags alone. The lint demands a summary where a member is public. -->
  <module name="SuppressionSingleFilter">
    <property name="checks" value="SummaryJavadoc"/>
    <property name="message" value="Summary javadoc is missing"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
    <property name="checks" value="MissingJavadocType"/>
  </module>
</module>
