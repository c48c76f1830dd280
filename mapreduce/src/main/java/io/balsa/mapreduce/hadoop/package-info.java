/**
 * Reads the settings of Hadoop Streaming among a job's options. {@code Setting} names those that are heeded,
 * {@code Unsupported} those that are refused, and {@code KeyRules} holds what they say about keys and fields. A wrong
 * setting causes an {@code IllegalArgumentException} whose message continues "job NAME ".
 */
@NullMarked
package io.balsa.mapreduce.hadoop;

import org.jspecify.annotations.NullMarked;
